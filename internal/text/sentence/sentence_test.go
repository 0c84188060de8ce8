package sentence

import (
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

func TestSentenceKeepsItsArguments(t *testing.T) {
	for _, name := range []string{"", "田中 太郎", "100% {name}", "a\nb"} {
		text := NameAmbiguous(name, "ann", "bob:bot")
		assert.Equal(t, "name_ambiguous", text.TextID)
		assert.Equal(t, []Arg{{"name", name}, {"first", "ann"}, {"second", "bob:bot"}}, text.TextArgs)
		assert.Contains(t, text.Message, name)
	}
}

func TestPluralFollowsItsCount(t *testing.T) {
	assert.Equal(t, "Use at most 1 character.", PasswordTooLong(uint32(1)).Message)
	assert.Equal(t, "Use at most 1000 characters.", PasswordTooLong(1000).Message)
}
