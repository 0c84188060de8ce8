package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestANameInDoubtMentionsNobody(t *testing.T) {
	m := &model{}
	m.people.profiles = map[string]wire.Profile{
		"alex": {Name: "Alex Weber"}, "kim": {Name: "Alex Kim"}, "bob": {Name: "Bob Lee"}, "min": {Name: "김민준"},
	}
	small := &conversation{}
	small.roster.users = []string{"alex", "kim", "bob", "min"}
	small.roster.isComplete = true
	large := &conversation{}
	large.roster.users = []string{"alex"}

	for _, c := range []struct {
		in   *conversation
		text string
		want []string
	}{
		{small, "@Alex Kim, @Bob hi", []string{"kim", "bob"}},
		{small, "＠Alex Weber", []string{"alex"}},
		{small, "@alex hi", []string{"alex"}},
		{small, "@Alex hi, @alex kim, @민준", nil},
		{small, "@Bob Stone", nil},
		{small, "@bob Stone is here", []string{"bob"}},
		{large, "@Alex Kim", nil},
		{large, "@alex hi, @Carol!", []string{"alex", "Carol"}},
	} {
		require.Equal(t, c.want, m.mentionsIn(c.in, c.text), c.text)
	}
	require.Len(t, m.userSuggestions("@민준", "@", small.roster.users), 1)
}

func TestEncryptionAddsNoMentionThatIsInDoubt(t *testing.T) {
	draft, err := new(conversation).draftOf(&outgoing{Send: wire.Send{Text: "@Alex Kim"}})
	require.NoError(t, err)
	require.Equal(t, []string{}, draft.Mentions, "nil would take them from the text")
}
