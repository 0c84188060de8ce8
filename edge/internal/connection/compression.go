package connection

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
)

// minCompressedBytes is the size from which frames are compressed. Smaller ones fit in a packet anyway.
const minCompressedBytes = 1000

const extensionsHeader, deflateExtension = "Sec-WebSocket-Extensions", "permessage-deflate"

// offersCompression reports whether a client's handshake offers the extension of RFC 7692.
func offersCompression(h http.Header) bool {
	for offer := range strings.SplitSeq(strings.Join(h.Values(extensionsHeader), ","), ",") {
		if name, _, _ := strings.Cut(offer, ";"); strings.TrimSpace(name) == deflateExtension {
			return true
		}
	}
	return false
}

// mayCompress reports whether a frame is of a type that can be large and never has a token or another credential, which
// its compressed size could reveal. It looks at the JSON, because a relayed frame has no other form, and may be of a
// type that this version does not know. Nodes of all releases write t first.
func mayCompress(frame []byte) bool {
	kind, _, _ := bytes.Cut(bytes.TrimPrefix(frame, []byte(`{"t":"`)), []byte(`"`))
	switch string(kind) {
	case wire.TypeWelcome, wire.TypeConversation, wire.TypeConversations, wire.TypeRooms, wire.TypeOutage,
		wire.TypeEvent, wire.TypePage, wire.TypeFound, wire.TypeActivity, wire.TypeThread, wire.TypeThreads,
		wire.TypeMembers, wire.TypeBans, wire.TypeProfiles, wire.TypePresence, wire.TypeMark, wire.TypeRecords:
		return true
	}
	return false
}
