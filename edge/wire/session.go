package wire

import (
	"maps"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// Subprotocols of the WebSocket.
const (
	SubprotocolJSON  = "parley.v1.json"
	SubprotocolProto = "parley.v1.proto"
	// SubprotocolPieces is SubprotocolJSON, except that the server sends large frames as several binary messages. It is
	// for browsers, which show no progress within a message, and can't exempt a token from permessage-deflate.
	SubprotocolPieces = "parley.v1.json.pieces"
)

// Size limits of Hello.Token and Hello.Device, in bytes.
const (
	MaxToken  = 16 << 10
	MaxDevice = 128
)

// The range of Hello.HeartbeatMS and Ping.HeartbeatMS.
const (
	MinHeartbeatMS = 15_000
	MaxHeartbeatMS = 600_000
)

// convCursors reads an optional object with a cursor for each conversation.
func (r *reader) convCursors(name string) []ConvCursor {
	var cursors []ConvCursor
	seen := map[event.Conv]bool{}
	for key, value := range elements(r.container(name, r.opt(name), '{')) {
		conv, err := parseConv(unquote(key))
		if err != nil {
			r.bad(name, err)
		} else if seen[conv] {
			r.fail(name, CodeBadRequest, "duplicate conversation %s: want one cursor for each", conv)
		}
		cursor, err := event.ParseCursor(r.text(name, value, anySize))
		if err != nil {
			r.bad(name, err)
		}
		if r.err != nil {
			return nil
		}

		seen[conv] = true
		cursors = append(cursors, ConvCursor{Conv: conv, Cursor: cursor})
	}
	return cursors
}

// rtt reads round trips in milliseconds by region.
func (r *reader) rtt() map[string]float64 {
	var rtt map[string]float64
	for name, value := range elements(r.container("rtt", r.opt("rtt"), '{')) {
		region := unquote(name)
		ms, err := strconv.ParseFloat(string(value), 64)
		if err != nil || ms < 0 {
			r.fail("rtt", CodeBadRequest, "%.80q: want a non-negative number of milliseconds", region)
		} else if err := event.CheckRegion(region); err != nil {
			r.bad("rtt", err)
		}
		if r.err != nil {
			return nil
		}

		if rtt == nil {
			rtt = make(map[string]float64)
		}
		rtt[region] = ms
	}
	return rtt
}

// MaxOutageConvs bounds Outage.Convs.
const MaxOutageConvs = 1000

// finishHello checks the token, and then reads the cursors.
func (r *reader) finishHello(f *Hello) {
	if f.Token == "" {
		r.fail("token", CodeBadRequest, "empty: want a token")
	}
	f.Cursors = r.convCursors("cursors")
}

func appendConvCursors(dst []byte, cursors []ConvCursor) []byte {
	start := len(dst)
	for _, c := range cursors {
		dst = appendConv(append(dst, ','), c.Conv)
		dst = appendCursor(append(dst, ':'), c.Cursor)
	}
	return endObject(dst, start)
}

func appendRTT(dst []byte, rtt map[string]float64) []byte {
	start := len(dst)
	for _, region := range slices.Sorted(maps.Keys(rtt)) {
		dst = appendString(append(dst, ','), region)
		dst = strconv.AppendFloat(append(dst, ':'), rtt[region], 'f', -1, 64)
	}
	return endObject(dst, start)
}
