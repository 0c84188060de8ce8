package slackimport

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transfer/importer"
)

func rosterOf(t *testing.T, users string) *roster {
	t.Helper()
	r, err := readRoster(zipped(t, map[string]string{"users.json": users}), &Report{})
	require.NoError(t, err)
	return r
}

func TestUsernamesAreValidDistinctAndNotReserved(t *testing.T) {
	r := &run{roster: rosterOf(t, `[
		{"id": "U1", "name": "ada", "deleted": true}, {"id": "U2", "name": "Ada"}, {"id": "U3", "name": "Jörg Straße"},
		{"id": "U4", "name": "王小明"}, {"id": "U5", "name": "admin"}, {"id": "U6", "name": "parley-probe.x"}
	]`)}
	require.NoError(t, r.proposeUsernames(r.people(), nil))
	var names []string
	for _, p := range r.people() {
		names = append(names, p.user)
	}
	require.Equal(t, []string{"ada-u1", "ada", "jorg-strasse", "slack-u4", "admin-u5", "slack-u6"}, names)
}

func TestNamesakeIsTheSamePersonOnlyWithEvidence(t *testing.T) {
	namesake := importer.FoundUser{ByName: importer.KnownUser{Name: "Ada", Home: "bb"}}
	for name, c := range map[string]struct {
		standing standing
		options  Options
		choice   choice
		found    importer.FoundUser
		want     string // "" for an error
	}{
		"no evidence":       {standing: member, found: namesake},
		"the operator's":    {standing: member, found: namesake, choice: choice{user: "ada"}, want: "Ada"},
		"--match-names":     {standing: member, found: namesake, options: Options{MatchesNames: true}, want: "Ada"},
		"a former employee": {standing: former, found: namesake, want: "ada-u1"},
		"a confirmed address": {
			standing: member, found: importer.FoundUser{ByEmail: importer.KnownUser{Name: "lovelace"}}, want: "lovelace",
		},
		"another name than last time": {
			standing: member,
			found:    importer.FoundUser{Imported: importer.KnownUser{Name: "al"}},
			choice:   choice{user: "ada"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := &person{id: "U1", handle: "ada", user: "ada", standing: c.standing}
			if err := (&run{Options: c.options}).resolve(p, c.choice, c.found); c.want == "" {
				require.Error(t, err)
			} else {
				require.NoError(t, err)
				require.Equal(t, c.want, p.user)
			}
		})
	}
}

func TestMappingIsReadAsSpreadsheetsSaveIt(t *testing.T) {
	r := rosterOf(t, `[{"id": "U1", "name": "ada", "profile": {"email": "ada@example.net"}}, {"id": "U2", "name": "ben"}]`)
	read := func(text string) (map[*person]choice, error) {
		file := filepath.Join(t.TempDir(), "users.csv")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		return readMapping(file, r, []string{"aa", "bb"})
	}
	for _, text := range []string{
		"U1,al,bb",
		",U1,al,bb\n,,,",
		"Slack\nPeople, as of May;;;\n;;;\n;slack;user;home\n;U1;al;bb",
		"home,note,slack,user\nbb,moves in May,U1,al",
		"\ufeffSlack,User,Home\r\nADA@example.net, al ,BB\r\n,,\r\n",
		"sep=;\r\nslack;user;home\r\n\"ada\";\"al\";\"bb\";\r\n",
		"# who, and where\n\n@ada\tal\tbb\r",
		"\xff\xfe" + strings.Join(strings.Split("U1,al,bb", ""), "\x00") + "\x00",
	} {
		choices, err := read(text)
		require.NoError(t, err, text)
		require.Len(t, choices, 1, text)
		require.Equal(t, []string{"al", "bb"}, []string{choices[r.byID["U1"]].user, choices[r.byID["U1"]].home}, text)
	}
	for text, want := range map[string]string{
		"U1":                        "users.csv:1: want the columns slack,user,home",
		"U2,ben\nzoe,zoe":           `users.csv:2: slack: "zoe": want the ID, name or email address`,
		"U1,al\nada,ada":            "want one line for each person",
		"U2,ben\nslack,user\nU1,al": "users.csv:1: want people below the header in line 2",
		"slack,user":                "names nobody",
		"U1,al,mars":                `home: "mars": want one of aa, bb`,
	} {
		_, err := read(text)
		require.ErrorContains(t, err, want)
	}
}

func TestReportAndLinksKeepNamesAsText(t *testing.T) {
	r := &Report{
		Conversations: []ConversationLine{{Name: "\x1b[2Jplans"}},
		Links: []ClaimLink{
			{User: "ada", Name: "=1+1", Link: importer.Link{URL: "https://chat.example.net/#reset=x"}},
		},
	}
	var out strings.Builder
	require.NoError(t, r.Print(&out))
	require.NotContains(t, out.String(), "\x1b")
	require.NoError(t, r.WriteLinks(&out, false))
	require.Contains(t, out.String(), "ada,'=1+1,,https://chat.example.net/#reset=x,")
}
