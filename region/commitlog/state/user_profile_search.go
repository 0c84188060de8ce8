package state

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A user search looks up each search word in the word index. It reads more keys in each round, until it has found all
// users who match one of the words. Its cost is therefore proportional to the frequency of the rarest word, and the
// limits below bound the cost if all words are common. Index keys are cheap to read, but profiles are not.

const (
	// A search's first round reads firstIndexKeys keys for each word. Each later round reads indexKeysGrowth times as
	// many, up to maxIndexKeys.
	firstIndexKeys  = 256
	indexKeysGrowth = 8
	maxIndexKeys    = 16_384
	// maxIndexWords is how many words of a search are looked up in the index. The longest words are chosen.
	maxIndexWords = 4
	// maxExaminedProfiles is how many profiles a search reads, and minProfileChunk how many it reads together.
	maxExaminedProfiles = 2_048
	minProfileChunk     = 32
)

// candidates are the users who may match a search, as far as one round has read the index.
type candidates struct {
	likely     []string // indexed under every word
	possible   []string // indexed under one word, and possibly under the others
	isComplete bool     // nobody else can match
}

// FindProfiles returns at most limit profiles of active users that match all given words, and reports whether more may
// match. A search word matches the start of a word in the profile. A search word of at least minInnerLetters letters
// also matches inside a word.
func (r Reader) FindProfiles(words []string, limit int) (found []*logpb.Profile, more bool, err error) {
	if len(words) == 0 {
		return nil, false, nil
	}

	isExamined := make(map[string]bool)
	for keys := firstIndexKeys; ; keys *= indexKeysGrowth {
		c, err := r.findCandidates(words, keys)
		if err != nil {
			return nil, false, err
		}

		users := c.likely
		isLast := c.isComplete || keys >= maxIndexKeys
		if isLast {
			users = append(users, c.possible...)
		}
		users = slices.DeleteFunc(users, func(user string) bool { return isExamined[user] })

		for len(users) > 0 && len(found) < limit && len(isExamined) < maxExaminedProfiles {
			chunk := users[:min(len(users), max(limit-len(found), minProfileChunk))]
			for _, user := range chunk {
				isExamined[user] = true
			}
			matches, err := r.matchingProfiles(chunk, words)
			if err != nil {
				return nil, false, err
			}
			found = append(found, matches...)
			users = users[len(chunk):]
		}

		if isLast || len(found) >= limit || len(isExamined) >= maxExaminedProfiles {
			return found[:min(len(found), limit)], !c.isComplete || len(users) > 0 || len(found) > limit, nil
		}
	}
}

// findCandidates reads up to maxKeys keys of the index for each word. words must not be empty.
func (r Reader) findCandidates(words []string, maxKeys int) (c candidates, err error) {
	words = slices.SortedStableFunc(slices.Values(words), func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	var lists []wordUsers
	for _, word := range words[:min(len(words), maxIndexWords)] {
		list, err := r.usersWithWord(word, maxKeys)
		if err != nil {
			return c, err
		}
		lists = append(lists, list)
		if list.isComplete && len(list.users) <= minProfileChunk {
			break // reading these few profiles is cheaper than reading another list
		}
	}

	rarest := slices.MinFunc(lists, func(a, b wordUsers) int { return cmp.Compare(a.keys, b.keys) })
	for _, user := range rarest.users {
		switch {
		case !slices.ContainsFunc(lists, func(l wordUsers) bool { return !l.has[user] }):
			c.likely = append(c.likely, user)
		case !slices.ContainsFunc(lists, func(l wordUsers) bool { return !l.has[user] && l.isComplete }):
			c.possible = append(c.possible, user)
		}
	}
	c.isComplete = rarest.isComplete
	return c, nil
}

// wordUsers are the users who are indexed under a suffix that starts with a search word.
type wordUsers struct {
	users      []string // users whose suffix equals the word come first
	has        map[string]bool
	keys       int // keys seen; one more than were used, unless the list is complete
	isComplete bool
}

func (r Reader) usersWithWord(word string, maxKeys int) (wordUsers, error) {
	l := wordUsers{has: make(map[string]bool), isComplete: true}
	prefix := append([]byte{tableProfileWord}, word...)
	err := r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		l.keys++
		l.isComplete = l.keys <= maxKeys
		if user := string(key[bytes.LastIndexByte(key, 0)+1:]); l.isComplete && !l.has[user] {
			l.users = append(l.users, user)
			l.has[user] = true
		}
		return l.isComplete, nil
	})
	return l, err
}

// matchingProfiles returns the profiles of those users who are active and match all words, in the order of the users.
func (r Reader) matchingProfiles(users, words []string) (matches []*logpb.Profile, err error) {
	profiles, err := r.Profiles(users)
	if err != nil {
		return nil, err
	}
	profiles = slices.DeleteFunc(profiles, func(x *logpb.Profile) bool {
		return slices.ContainsFunc(words, func(word string) bool { return !HasWord(x, word) })
	})
	err = r.MarkDeactivated(profiles)

	byUser := make(map[string]*logpb.Profile, len(profiles))
	for _, x := range profiles {
		byUser[x.GetUser()] = x
	}
	for _, user := range users {
		if x := byUser[user]; x != nil && !x.GetIsDeactivated() {
			matches = append(matches, x)
		}
	}
	return matches, err
}

// HasWord reports whether a word of a search matches a profile.
func HasWord(x *logpb.Profile, part string) bool {
	matches := strings.HasPrefix
	if utf8.RuneCountInString(part) >= minInnerLetters {
		matches = strings.Contains
	}
	return slices.ContainsFunc(x.GetWords(), func(word string) bool { return matches(word, part) })
}

// usersContaining returns all users whose profile may contain each of the given texts, sorted. ok is false if the index
// can't tell, because the texts are too short or too common.
func (r Reader) usersContaining(texts []string) (users []string, ok bool, err error) {
	words := slices.DeleteFunc(userNameWords(strings.Join(texts, " ")), func(word string) bool {
		isIndexedAsIs := fold.Text(word) == word && norm.NFKD.IsNormalString(word) // Hangul, say, is decomposed
		return utf8.RuneCountInString(word) < minInnerLetters || !isIndexedAsIs
	})

	for keys := firstIndexKeys; len(words) > 0 && keys <= maxIndexKeys; keys *= indexKeysGrowth {
		if c, err := r.findCandidates(words, keys); err != nil || c.isComplete {
			return slices.Sorted(slices.Values(append(c.likely, c.possible...))), c.isComplete, err
		}
	}
	return nil, false, nil
}
