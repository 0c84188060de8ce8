package connection

import (
	"bytes"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
)

// minCompressedBytes is the size from which frames are compressed. Smaller ones fit in a packet anyway.
const minCompressedBytes = 1000

const extensionsHeader, deflateExtension = "Sec-WebSocket-Extensions", "permessage-deflate"

// deflateParameter matches the valid parameters of RFC 7692 that the server's one response satisfies: no context
// takeover, and full windows. server_max_window_bits isn't among them, since a frame is compressed once for everyone.
var deflateParameter = regexp.MustCompile(
	`^((server|client)_no_context_takeover|client_max_window_bits(\s*=\s*([89]|1[0-5]|"([89]|1[0-5])"))?)$`)

// offersCompression reports whether a client's handshake has an offer of RFC 7692 that the server can accept.
func offersCompression(h http.Header) bool {
	offers := strings.Split(strings.Join(h.Values(extensionsHeader), ","), ",")
	return slices.ContainsFunc(offers, isAcceptableOffer)
}

// isAcceptableOffer reports whether an offer is for compression, and has no unsupported or repeated parameter.
func isAcceptableOffer(offer string) bool {
	parts := strings.Split(offer, ";")
	if strings.TrimSpace(parts[0]) != deflateExtension {
		return false
	}

	seen := make(map[string]bool)
	for _, parameter := range parts[1:] {
		name, _, _ := strings.Cut(parameter, "=")
		name = strings.TrimSpace(name)
		if seen[name] || !deflateParameter.MatchString(strings.TrimSpace(parameter)) {
			return false
		}
		seen[name] = true
	}
	return true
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
