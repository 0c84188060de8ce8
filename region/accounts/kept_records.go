package accounts

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Others need some of an erased user's records to verify the members whom that user has added to rooms: the roots, the
// approvals that lead from them, and the revokes by approved devices. An erasure keeps these if they have no field that
// could hold anything else, the oldest first, up to state.MaxKeptBytes.
//
// Dropping a revoke would bring its device back. So the device's approvals are then dropped too.

// jwsStart is the only header of a record, {"alg":"EdDSA"}, with its dot.
const jwsStart = "eyJhbGciOiJFZERTQSJ9."

// The forms of values, as compact JSON.
var (
	keyForm    = regexp.MustCompile(`^"[\w-]{43}"$`)
	keysForm   = regexp.MustCompile(`^\[("[\w-]{43}",?)*\]$`)
	numberForm = regexp.MustCompile(`^\d{1,16}$`)
	nameForm   = regexp.MustCompile(`^"[^"]*"$`) // parseKeyRecord checks the value
)

// commonFields has the fields of every record, and keptFields the others of each type that an erasure keeps.
var (
	commonFields = map[string]*regexp.Regexp{
		"t": nameForm, "user": nameForm, "root": keyForm, "by": keyForm, "ts": numberForm,
	}
	keptFields = map[string]map[string]*regexp.Regexp{
		recordRoot: {
			"n":        numberForm,
			"recovery": regexp.MustCompile(`^"age1\w{58}"$`),
			"vault":    regexp.MustCompile(`^"[\w-]{0,1000}"$`),
			"after":    keysForm,
			"strict":   regexp.MustCompile(`^(true|false)$`),
		},
		recordApprove: {"device": keyForm},
		recordRevoke:  {"device": keyForm, "keeps": keysForm, "receipts": numberForm},
	}
)

// signingKey is a root key, or the key of a device under one.
type signingKey struct{ root, key string }

// keyRecord is a root, an approval or a revoke with a correct signature.
type keyRecord struct {
	*logpb.SignedRecord

	kind       string
	by, device signingKey
	isPlain    bool // it has only known fields, in their forms
}

// chooseKept returns the hashes of the records that outlast a user's erasure.
func chooseKept(user string, records []*logpb.SignedRecord) (hashes []*logpb.SignedRecord) {
	var all []*keyRecord
	for _, record := range records {
		if r := parseKeyRecord(user, record); r != nil {
			all = append(all, r)
		}
	}
	rank := func(r *keyRecord) int { return slices.Index([]string{recordRoot, recordApprove, recordRevoke}, r.kind) }
	slices.SortStableFunc(all, func(a, b *keyRecord) int {
		return cmp.Or(cmp.Compare(a.GetTs(), b.GetTs()), cmp.Compare(rank(a), rank(b)))
	})
	all = effective(all)
	var kept []*keyRecord
	room := state.MaxKeptBytes
	for _, r := range all {
		if r.isPlain && len(r.GetText()) <= room {
			kept, room = append(kept, r), room-len(r.GetText())
		}
	}
	for before := -1; before != len(kept); {
		before, kept = len(kept), effective(withoutRevived(kept, all))
	}
	for _, r := range kept {
		hashes = append(hashes, &logpb.SignedRecord{Hash: r.GetHash()})
	}
	return hashes
}

// effective returns the roots, and the records whose signer a chain of approvals connects to one.
func effective(records []*keyRecord) []*keyRecord {
	var pending []signingKey
	approved := make(map[signingKey][]signingKey) // by approver
	for _, r := range records {
		switch r.kind {
		case recordRoot:
			pending = append(pending, r.by)
		case recordApprove:
			approved[r.by] = append(approved[r.by], r.device)
		}
	}
	isKnown := make(map[signingKey]bool)
	for ; len(pending) > 0; pending = pending[1:] {
		if key := pending[0]; !isKnown[key] {
			isKnown[key], pending = true, append(pending, approved[key]...)
		}
	}
	return slices.DeleteFunc(slices.Clone(records), func(r *keyRecord) bool { return !isKnown[r.by] })
}

// withoutRevived returns kept without the approvals of each device that has a revoke which is only in all.
func withoutRevived(kept, all []*keyRecord) []*keyRecord {
	isRevived := make(map[signingKey]bool)
	for _, r := range all {
		if r.kind == recordRevoke && !isRevived[r.device] && !slices.Contains(kept, r) {
			isRevived[r.device] = true
		}
	}
	return slices.DeleteFunc(kept, func(r *keyRecord) bool { return r.kind == recordApprove && isRevived[r.device] })
}

// parseKeyRecord returns nil unless a record is a keyRecord of the user.
func parseKeyRecord(user string, record *logpb.SignedRecord) *keyRecord {
	payload, fields := decodePayload(record.GetText())
	kind, root, by := fields.text("t"), fields.text("root"), fields.text("by")
	if keptFields[kind] == nil || fields.text("user") != user || kind == recordRoot && by != root ||
		!isSignedBy(by, record.GetText()) {
		return nil
	}
	return &keyRecord{
		SignedRecord: record,
		kind:         kind,
		by:           signingKey{root, by},
		device:       signingKey{root, fields.text("device")},
		isPlain:      isPlain(kind, payload),
	}
}

// isSignedBy reports whether a compact JWS has the signature of a public key in base64url.
func isSignedBy(by, jws string) bool {
	if !strings.HasPrefix(jws, jwsStart) || strings.Count(jws, ".") != 2 {
		return false
	}
	dot := strings.LastIndexByte(jws, '.')
	key, keyErr := base64.RawURLEncoding.DecodeString(by)
	signature, err := base64.RawURLEncoding.DecodeString(jws[dot+1:])
	return cmp.Or(keyErr, err) == nil && len(key) == ed25519.PublicKeySize &&
		ed25519.Verify(key, []byte(jws[:dot]), signature)
}

// isPlain reports whether a payload has only the fields of its type, each once and in its form.
func isPlain(kind string, payload []byte) bool {
	var compact bytes.Buffer
	var fields recordFields
	if json.Compact(&compact, payload) != nil || json.Unmarshal(compact.Bytes(), &fields) != nil {
		return false
	}
	size := len("{")
	for name, value := range fields {
		if form := cmp.Or(commonFields[name], keptFields[kind][name]); form == nil || !form.Match(value) {
			return false
		}
		size += len(`"":,`) + len(name) + len(value)
	}
	return size == compact.Len() // a repeated name makes it longer
}
