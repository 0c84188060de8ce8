package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A profile is a user's name, picture and details as others see them. Every region stores all profiles, so that names
// are shown and found while other regions are unreachable. Pictures and the index of words have tables of their own, so
// that reading many names is cheap. The copies are merged field by field: see user_profile_fields.go.
//
// A user who has set nothing has a profile too, which only contains the words of their user name. Its Ts is 0, so that
// any other profile replaces it, even an erased profile.

// MaxProfileWords bounds the words by which a user is found.
const MaxProfileWords = 64

func profileKey(user string) []byte { return append([]byte{tableProfile}, user...) }

func pictureKey(user string) []byte { return append([]byte{tablePicture}, user...) }

func profileWordKey(word, user string) []byte {
	return append(append(append([]byte{tableProfileWord}, word...), 0), user...)
}

// minInnerLetters is the minimum length of a search term that also matches inside a word, not only at its beginning.
const minInnerLetters = 3

// wordEndings returns a word and all its suffixes of at least minInnerLetters letters. A prefix search in an index of
// these suffixes finds any substring of at least that length.
func wordEndings(word string) []string {
	endings := []string{word}
	letters := utf8.RuneCountInString(word)
	for rest := word; letters > minInnerLetters; letters-- {
		_, size := utf8.DecodeRuneInString(rest)
		rest = rest[size:]
		endings = append(endings, rest)
	}
	return endings
}

func checkProfile(x *logpb.Profile) error {
	switch {
	case len(x.GetName()) > event.MaxDisplayName || !utf8.ValidString(x.GetName()):
		return fmt.Errorf("name of %d bytes: want UTF-8 up to %d", len(x.GetName()), event.MaxDisplayName)
	case len(x.GetPicture()) > event.MaxPicture:
		return fmt.Errorf("picture of %d bytes: want up to %d", len(x.GetPicture()), event.MaxPicture)
	case len(x.GetWords()) > MaxProfileWords ||
		slices.ContainsFunc(x.GetWords(), func(w string) bool { return w == "" || strings.ContainsRune(w, 0) }):
		return fmt.Errorf("%d words: want up to %d, none of them empty", len(x.GetWords()), MaxProfileWords)
	case x.GetTs() < 0:
		return fmt.Errorf("ts %d: want Unix milliseconds", x.GetTs())
	}
	return event.CheckUser(x.GetUser())
}

// Profiles returns the profiles of users who have one, without pictures, in any order.
func (r Reader) Profiles(users []string) ([]*logpb.Profile, error) {
	var found []*logpb.Profile
	err := r.getForUsers([]byte{tableProfile}, users, func(_ string, value []byte) error {
		x := &logpb.Profile{}
		found = append(found, x)
		return x.UnmarshalVT(value)
	})
	return found, err
}

// MarkDeactivated sets IsDeactivated in profiles.
func (r Reader) MarkDeactivated(profiles []*logpb.Profile) error {
	users := make([]string, len(profiles))
	for i, x := range profiles {
		users[i] = x.GetUser()
	}

	isDeactivated, err := r.deactivatedAmong(users...)
	for _, x := range profiles {
		x.IsDeactivated = isDeactivated[x.GetUser()]
	}
	return err
}

// AddPictures adds the pictures to profiles.
func (r Reader) AddPictures(profiles []*logpb.Profile) error {
	for _, x := range profiles {
		err := r.getForUsers([]byte{tablePicture}, []string{x.GetUser()}, func(_ string, value []byte) error {
			x.Picture = bytes.Clone(value)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// addUserName lets others find a user by their user name. It changes no existing profile.
func (t *txn) addUserName(u *logpb.UserHome) error {
	isHere := u.GetHome() == t.s.region || u.GetMoves() > 0 // else the home region adds the name
	if t.version < versionProfiles || !isHere || !t.isShardOf(u.GetUser()) {
		return nil
	}
	return t.addProfile(&logpb.Profile{User: u.GetUser(), Words: userNameWords(u.GetUser())})
}

// indexUserNames calls addUserName for the users whom the log knew before version 3, starting at the given database
// key. The result has the same meaning as in indexEarlier.
func (t *txn) indexUserNames(from []byte) (Result, error) {
	var users []*logpb.UserHome
	err := t.scan(from, []byte{tableUserHome + 1}, func(key, value []byte) (bool, error) {
		if len(users) == maxIndexed {
			t.s.meta.Unindexed = bytes.Clone(key)
			return false, nil
		}
		u := &logpb.UserHome{}
		users = append(users, u)
		return true, u.UnmarshalVT(value)
	})

	for _, u := range users {
		err = errors.Join(err, t.addUserName(u))
	}
	return Result{Progress: uint64(len(users))}, err
}

// putProfile replaces a profile. A profile without words is erased in all regions.
func (t *txn) putProfile(x *logpb.Profile) (Result, error) {
	if t.version >= versionFields {
		return t.changeProfile(&logpb.ProfileChange{Profile: x})
	}
	if err := checkProfile(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	var old logpb.Profile
	if _, err := t.get(profileKey(x.GetUser()), &old); err != nil {
		return Result{}, err
	}

	return Result{}, t.addProfile(&logpb.Profile{
		User:        x.GetUser(),
		Name:        x.GetName(),
		Picture:     x.GetPicture(),
		PictureType: x.GetPictureType(),
		Words:       x.GetWords(),
		Ts:          max(t.now, old.GetTs()+1),
	})
}

// addProfile stores a profile unless a newer profile is stored, and writes a row for the destinations, or for all
// regions if there are none.
func (t *txn) addProfile(x *logpb.Profile, destinations ...string) error {
	if t.version >= versionFields {
		return t.mergeProfile(x, destinations...)
	}

	x.PictureHash = pictureHash(x.GetPicture())
	var old logpb.Profile
	known, err := t.get(profileKey(x.GetUser()), &old)
	isNewer := cmp.Or(cmp.Compare(x.GetTs(), old.GetTs()), cmp.Compare(x.GetName(), old.GetName()),
		bytes.Compare(x.GetPictureHash(), old.GetPictureHash())) > 0
	if err != nil || (known && !isNewer) {
		return err
	}
	return t.storeProfile(x, old.GetWords(), destinations)
}

// storeProfile replaces a profile that had formerWords, and writes its row. Earlier versions store no stamps and
// no details.
func (t *txn) storeProfile(x *logpb.Profile, formerWords []string, destinations []string) (err error) {
	for _, word := range formerWords {
		for _, ending := range wordEndings(word) {
			if err := t.delete(profileWordKey(ending, x.GetUser())); err != nil {
				return err
			}
		}
	}
	for _, word := range x.GetWords() {
		for _, ending := range wordEndings(word) {
			if err := t.set(profileWordKey(ending, x.GetUser()), nil); err != nil {
				return err
			}
		}
	}

	if len(x.GetPicture()) > 0 {
		err = t.set(pictureKey(x.GetUser()), x.GetPicture())
	} else {
		err = t.delete(pictureKey(x.GetUser()))
	}
	if err != nil {
		return err
	}

	stored := &logpb.Profile{
		User:        x.GetUser(),
		Name:        x.GetName(),
		PictureType: x.GetPictureType(),
		PictureHash: x.GetPictureHash(),
		Words:       x.GetWords(),
		Ts:          x.GetTs(),
	}
	if t.version >= versionFields {
		stored.Stamps = x.GetStamps()
		copyDetails(stored, x)
	}
	if err := t.put(profileKey(x.GetUser()), stored); err != nil {
		return err
	}

	return t.addRow(&RecordChanged{x}, destinations...)
}

// decodeProfile is the recordDecoder of profiles. It adds the picture.
func (r Reader) decodeProfile(_, value []byte) (ReplicatedRecord, error) {
	x := &logpb.Profile{}
	if err := x.UnmarshalVT(value); err != nil {
		return nil, err
	}
	return x, r.AddPictures([]*logpb.Profile{x})
}
