package main

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// pokeFrame ends with the fields of a client's frame, so that a test can append fields or frames.
const pokeFrame = `
types:
  - { name: id, type: integer, min: 1, go: uint64 }
server:
  - { name: ok, number: 1, summary: Confirms., fields: [{ name: re, number: 1, type: id, required: true }] }
client:
  - name: poke
    number: 1
    summary: Pokes a user.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
`

const pokeRoute = `
parameters:
  # BEGIN generated: parameters of poke
  - stale
  # END generated
handwritten: true
`

func generateFrom(frames, routes string) (map[string][]byte, error) {
	return generate(fstest.MapFS{
		declarationsDir + "/poke.yaml": {Data: []byte(frames)},
		openAPIPath:                    {Data: []byte(routes)},
		"region/event/limits.go":       {Data: []byte("package event\nconst MaxNote = 1 << 10\n")},
	})
}

func TestFieldReachesEveryOutput(t *testing.T) {
	const note = "      - { name: note, number: 2, type: string, max: event.MaxNote, description: A greeting. }"
	outputs, err := generateFrom(pokeFrame+note, pokeRoute)
	require.NoError(t, err)
	for path, want := range map[string][]string{
		goPath: {
			"\t// A greeting.\n\tNote string",
			"appendString(append(dst, `,\"note\":`...), f.Note)",
			`f.Note = r.optStr("note", event.MaxNote)`,
			"TypePoke: func() ClientFrame { return new(Poke) }",
		},
		typeScriptPath: {"export type PokeRequest = {", "  /** A greeting. */\n  note?: string;"},
		protoPath:      {"Poke poke = 1;", "optional string note = 2;"},
		asyncAPIPath:   {"note: { type: string, maxLength: 1024, description: 'A greeting.' }"},
		openAPIPath: {"of poke\n" +
			"  - { name: note, in: query, description: 'A greeting.', schema: { type: string, maxLength: 1024 } }\n" +
			"  # END generated\nhandwritten: true"},
	} {
		for _, text := range want {
			require.Contains(t, string(outputs[path]), text)
		}
	}
}

func TestBadFieldIsExplained(t *testing.T) {
	for field, want := range map[string]string{
		"name: a, number: 2, type: string, maximum: 1":    `unknown field "maximum"`,
		"number: 2, type: string":                         "client.poke: a field has no name",
		"name: a, type: string":                           "client.poke: a: want a number",
		"name: a, number: 1, type: string":                "client.poke: a: has the name or the number of id",
		"name: a, number: 2, type: text":                  `client.poke: a: unknown type "text"`,
		"name: a, number: 2, type: id, max: 5":            "client.poke: a: type id has its own limits",
		"name: a, number: 2, type: array":                 "client.poke: a: want items",
		"name: a, number: 2, type: string, max: MaxA":     "client.poke: a: limit MaxA: want an integer",
		"name: a, number: 2, type: string, pattern: x":    "client.poke: a: the generated decoder can't enforce",
		"name: a, number: 2, type: array, items: integer": `client.poke: a: no decoder for Go type "[]int"`,
		"name: a, number: 2, type: string, go: Color":     `client.poke: a: no encoder for Go type "Color"`,
		"name: a, number: 2, type: string, read: 'r.a('":  "invalid Go",
	} {
		_, err := generateFrom(pokeFrame+"      - { "+field+" }", pokeRoute)
		require.ErrorContains(t, err, want, field)
	}
}

func TestBadFrameIsExplained(t *testing.T) {
	const other = "name: nudge, number: 2, summary: Nudges., "
	for frame, want := range map[string]string{
		"name: poke, number: 2, summary: Pokes.":   "client.poke: declared twice",
		"name: nudge, number: 2":                   "client.nudge: want a number and a summary",
		"name: nudge, number: 1, summary: Nudges.": "client.nudge: number 1 is also that of poke",
		other + "reply: [fine]":                    "client.nudge: reply: fine: want the name of a server's frame",
		other + "reply: [ok]":                      "client.nudge: want both a reply and a field id",
		other + "order: { json: [a] }":             "client.nudge: order: a: want the names of fields",

		other + "message: Poke, fields: [{ name: a, number: 1, type: string }]": `a: conflicts with "uint64 id = 1"`,
	} {
		_, err := generateFrom(pokeFrame+"  - { "+frame+" }", pokeRoute)
		require.ErrorContains(t, err, want, frame)
		require.ErrorContains(t, err, "poke.yaml")
	}
}

func TestBadRegionIsExplained(t *testing.T) {
	for _, test := range []struct{ old, replacement, want string }{
		{"parameters of", "query of", "openapi.yaml:3: want a line such as"},
		{"of poke", "of nudge", "openapi.yaml:3: nudge: want the name of a client's frame"},
		{"of poke", "of poke without conv", "openapi.yaml:3: without conv: want a field of poke"},
		{endMarker, "", `openapi.yaml:3: want "# END generated"`},
	} {
		_, err := generateFrom(pokeFrame, strings.Replace(pokeRoute, test.old, test.replacement, 1))
		require.ErrorContains(t, err, test.want)
	}
}
