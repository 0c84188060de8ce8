package sentence

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDeclarationsAreValid(t *testing.T) {
	assert.Len(t, Catalog(), len(templates), "an ID is declared twice")
	for _, declared := range templates {
		assert.Regexp(t, `^[a-z]+(_[a-z0-9]+)+$`, declared.id)
		assert.NotRegexp(t, `_(zero|one|two|few|many|other)$`, declared.id, "catalogs use that suffix for plurals")

		isPlural := declared.key != declared.id
		assert.Equal(t, isPlural, strings.Contains(declared.english, "{count}"), "%s: {count} needs a plural", declared.key)
		if isPlural {
			assert.Equal(t, "{count}", placeholder.FindString(declared.english), declared.key)
			assert.NotContains(t, Catalog(), declared.id, "an ID is declared twice")
		}
	}
}

func TestEverySentenceIsIdentifiedWithItsArguments(t *testing.T) {
	for _, declared := range templates {
		var want map[string]string
		english := placeholder.ReplaceAllStringFunc(declared.english, func(match string) string {
			if want == nil {
				want = make(map[string]string)
			}
			name := strings.Trim(match, "{}")
			want[name] = strconv.Itoa(10 + len(want))
			return want[name]
		})

		id, args := Identify(english)
		assert.Equal(t, declared.id, id, english)
		assert.Equal(t, want, args, english)
	}
}

func TestNameMayBeAnyText(t *testing.T) {
	for _, name := range []string{"", "田中 太郎", "100% {name}", "a\nb", `". Enter a username, such as x or y.`, RoomArchived} {
		id, args := Identify(NameAmbiguous(name, "ann", "bob:bot"))
		assert.Equal(t, "name_ambiguous", id)
		assert.Equal(t, map[string]string{"name": name, "first": "ann", "second": "bob:bot"}, args)
	}
}

func TestSearchErrorIsIdentifiedBehindItsField(t *testing.T) {
	id, args := Identify("query: " + SearchInvalidHas("has:x"))
	assert.Equal(t, "search_invalid_has", id)
	assert.Equal(t, map[string]string{"filter": "has:x"}, args)

	id, _ = Identify("query: " + SearchTooBroad)
	assert.Equal(t, "search_too_broad", id)
}

func TestOtherTextsHaveNoID(t *testing.T) {
	for _, text := range []string{
		"", "conv: want a UUID", "Your link is banned from this room.", "token: " + UserBanned("ann"),
		RoomArchived + " Sorry.", "You can save up to many messages. Remove one first.",
	} {
		id, args := Identify(text)
		assert.Empty(t, id, text)
		assert.Nil(t, args, text)
	}
}

func TestPluralFollowsItsCount(t *testing.T) {
	assert.Equal(t, "Use at most 1 character.", PasswordTooLong(uint32(1)))
	assert.Equal(t, "Use at most 1000 characters.", PasswordTooLong(1000))
}
