package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"hash"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"
)

// ignoredFields has, for some tables, the field of their values in which releases may differ.
var ignoredFields = map[byte]protowire.Number{
	'!': 31, // Meta.version, which the first release doesn't record
	'Q': 2,  // Outcome.message, the wording of a refusal
}

// hashTables applies logs, and returns a line for each table, with the number and the hash of its keys in all states.
func hashTables(logs []commitLog, apply applier) string {
	hashes, counts := make(map[byte]hash.Hash), make(map[byte]int)
	for i, log := range logs {
		keys := apply(log)
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			table := key[0]
			if hashes[table] == nil {
				hashes[table] = sha256.New()
			}
			_, _ = fmt.Fprintf(hashes[table], "%d %x %x\n", i, key, keys[key]) // a hash returns no errors
			counts[table]++
		}
	}

	var text strings.Builder
	text.WriteString("table   keys  hash\n")
	for _, table := range slices.Sorted(maps.Keys(hashes)) {
		fmt.Fprintf(&text, "%c     %6d  %x\n", table, counts[table], hashes[table].Sum(nil)[:8])
	}
	return text.String()
}

// normalize removes the differences between states that have no effect.
func normalize(keys contents) contents {
	for key, value := range keys {
		keys[key] = sortFields(value, ignoredFields[key[0]])
	}
	return keys
}

// sortFields sorts the fields of a protobuf message and of those in it, and leaves one out. A release that doesn't know
// a field writes it last. Data that isn't a message stays as it is.
func sortFields(message []byte, ignored protowire.Number) []byte {
	type field struct {
		number protowire.Number
		data   []byte
	}

	var fields []field
	for rest := message; len(rest) > 0; {
		number, kind, size := protowire.ConsumeField(rest)
		if size < 0 {
			return message
		}
		data := rest[:size]
		rest = rest[size:]

		if kind == protowire.BytesType {
			_, _, tagSize := protowire.ConsumeTag(data)
			inner, _ := protowire.ConsumeBytes(data[tagSize:])
			data = slices.Concat(data[:size-len(inner)], sortFields(inner, 0))
		}
		if number != ignored {
			fields = append(fields, field{number, data})
		}
	}

	slices.SortStableFunc(fields, func(a, b field) int { return cmp.Compare(a.number, b.number) })
	var sorted []byte
	for _, f := range fields {
		sorted = append(sorted, f.data...)
	}
	return sorted
}

func TestOnlyTheOrderOfDifferentFieldsIsIgnored(t *testing.T) {
	for name, c := range map[string]struct{ message, want string }{
		"fields":            {"\x10\x02\x08\x01", "\x08\x01\x10\x02"},
		"an inner message":  {"\x0a\x04\x10\x02\x08\x01", "\x0a\x04\x08\x01\x10\x02"},
		"a repeated field":  {"\x08\x02\x08\x01", "\x08\x02\x08\x01"},
		"the ignored field": {"\x08\x01\x18\x03", "\x08\x01"},
		"its number inside": {"\x0a\x02\x18\x03", "\x0a\x02\x18\x03"},
		"no message":        {"\x10\x02\x08", "\x10\x02\x08"},
	} {
		require.Equal(t, c.want, string(sortFields([]byte(c.message), 3)), name)
	}
}
