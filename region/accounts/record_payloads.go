package accounts

import (
	"encoding/base64"
	"encoding/json"
	"strings"
)

// Servers read signed records only to protect their user's privacy: to keep the names of devices from other users, and
// to choose what outlasts an erasure. docs/reference/encryption.md describes the format.

// The types of the records that servers tell apart.
const (
	recordRoot    = "root"
	recordRequest = "request"
	recordApprove = "approve"
	recordRevoke  = "revoke"
	recordCreate  = "create"
)

// recordFields are the fields of a record's payload. Unlike a struct, a map respects the case of names, as clients do.
type recordFields map[string]json.RawMessage

// decodePayload returns the payload of a record and its fields. A malformed record has no fields.
func decodePayload(text string) (payload []byte, fields recordFields) {
	_, rest, _ := strings.Cut(text, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	payload, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || json.Unmarshal(payload, &fields) != nil {
		return nil, nil
	}
	return payload, fields
}

// text returns a field if it is a string, and otherwise "".
func (f recordFields) text(name string) (s string) {
	_ = json.Unmarshal(f[name], &s)
	return s
}

// IsPrivateRecord reports whether only its own user may read a record. A request for approval has the name of a device,
// and nobody else needs it.
func IsPrivateRecord(text string) bool {
	_, fields := decodePayload(text)
	return fields.text("t") == recordRequest
}

// MayOutlastErasure reports whether a user's record is of a type that says which keys were theirs.
func MayOutlastErasure(text string) bool {
	_, fields := decodePayload(text)
	t := fields.text("t")
	return t == recordRoot || t == recordApprove || t == recordRevoke
}
