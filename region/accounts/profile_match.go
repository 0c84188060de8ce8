package accounts

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// MatchProfiles removes the profiles that Directory.FindProfiles wouldn't find for a text, and sorts the others as it
// does.
func MatchProfiles(text string, profiles []*logpb.Profile) []*logpb.Profile {
	words := nameWords(text)
	return sortByExactness(text, slices.DeleteFunc(profiles, func(x *logpb.Profile) bool {
		return len(words) == 0 || isUnlisted(x) || !hasWords(x, words)
	}))
}

// isUnlisted reports whether a user is deactivated or erased.
func isUnlisted(x *logpb.Profile) bool { return x.GetIsDeactivated() || len(x.GetWords()) == 0 }

// hasWords reports whether a profile matches all words. A word in a script without spaces may span those in the name.
func hasWords(x *logpb.Profile, words []string) bool {
	own := &logpb.Profile{Words: ProfileWords(x.GetName(), x.GetUser())} // the stored ones may predate today's folding
	return !slices.ContainsFunc(words, func(word string) bool {
		if state.HasWord(own, word) {
			return false
		}
		return !isUnspaced(word) || !strings.Contains(strings.Join(wordsInOrder(fold.Text(x.GetName())), ""), word)
	})
}

func isUnspaced(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return unicode.In(first, unspacedScripts...)
}

// splitUnspaced replaces each word in a script without spaces with its characters.
func splitUnspaced(words []string) (split []string) {
	for _, word := range words {
		if isUnspaced(word) {
			split = append(split, strings.Split(word, "")...)
		} else {
			split = append(split, word)
		}
	}
	return split
}

// sortByExactness puts the user whose username is the text first, then those whose name is the text, and then the
// others by name. It removes duplicates.
func sortByExactness(text string, profiles []*logpb.Profile) []*logpb.Profile {
	user := strings.TrimSpace(text)
	name := nameKey(text)
	exactness := make(map[string]int)
	for _, x := range profiles {
		if strings.EqualFold(x.GetUser(), user) {
			exactness[x.GetUser()] = 2
		} else if nameKey(x.GetName()) == name {
			exactness[x.GetUser()] = 1
		}
	}

	slices.SortFunc(profiles, func(a, b *logpb.Profile) int {
		return cmp.Or(
			cmp.Compare(exactness[b.GetUser()], exactness[a.GetUser()]),
			cmp.Compare(a.GetName(), b.GetName()),
			cmp.Compare(a.GetUser(), b.GetUser()),
		)
	})
	return slices.CompactFunc(profiles, func(a, b *logpb.Profile) bool { return a.GetUser() == b.GetUser() })
}

// nameKey folds a name. In a script without spaces, those between its parts are optional.
func nameKey(name string) string {
	key := fold.Name(name)
	if isUnspaced(key) {
		return strings.ReplaceAll(key, " ", "")
	}
	return key
}
