package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"
	"unicode"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// profileFields splits a profile, including its picture, into fields: see replica_record_fields.go. The words belong to
// the name. A user without a name is found by their user name, unless the profile was erased.
func profileFields(x *logpb.Profile) *fieldSet[logpb.Profile] {
	s := newFieldSet[logpb.Profile](x.GetTs(), x.GetStamps())
	if x.GetName() != "" {
		s.add("name", messageValue(&logpb.Profile{Name: x.GetName(), Words: x.GetWords()}), func(to *logpb.Profile) {
			to.Name = x.GetName()
			to.Words = x.GetWords()
		})
	}
	s.add("listed", flagValue(len(x.GetWords()) > 0), func(to *logpb.Profile) {
		if to.GetName() == "" {
			to.Words = userNameWords(to.GetUser())
		}
	})

	if hash := pictureHash(x.GetPicture()); hash != nil {
		s.add("picture", string(hash)+x.GetPictureType(), func(to *logpb.Profile) {
			to.Picture = x.GetPicture()
			to.PictureType = x.GetPictureType()
			to.PictureHash = hash
		})
	}
	addDetails(s, x)
	return s
}

// profileOf is the inverse of profileFields.
func profileOf(user string, s *fieldSet[logpb.Profile]) *logpb.Profile {
	x := &logpb.Profile{User: user, Ts: s.latest}
	x.Stamps = s.writeTo(x)
	if x.GetStamps() == nil && len(s.fields) > 0 && s.latest > 0 {
		// Without stamps, addDetails would assume that an earlier version wrote the profile.
		x.Stamps = &logpb.FieldStamps{Latest: s.latest, Base: s.base}
	}
	return x
}

func pictureHash(picture []byte) []byte {
	if len(picture) == 0 {
		return nil
	}
	sum := sha256.Sum256(picture)
	return sum[:16]
}

// userNameWords returns the words of a user name.
func userNameWords(user string) []string {
	words := strings.FieldsFunc(strings.ToLower(user), func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsNumber(c)
	})
	slices.Sort(words)
	return slices.Compact(words)
}

// profile returns a user's profile with its picture, or nil.
func (r Reader) profile(user string) (*logpb.Profile, error) {
	x := &logpb.Profile{}
	if isKnown, err := r.get(profileKey(user), x); err != nil || !isKnown {
		return nil, err
	}
	return x, r.AddPictures([]*logpb.Profile{x})
}

// changeProfile is putProfile from versionFields on. The name and picture count as changed only if they differ from the
// stored ones.
func (t *txn) changeProfile(change *logpb.ProfileChange) (Result, error) {
	x := change.GetProfile()
	if err := cmp.Or(checkProfile(x), checkDetails(change)); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	old, err := t.profile(x.GetUser())
	if err != nil {
		return Result{}, err
	}

	changed := &logpb.Profile{
		Name:        x.GetName(),
		Words:       x.GetWords(),
		Picture:     x.GetPicture(),
		PictureType: x.GetPictureType(),
	}
	if x.GetKeepsName() {
		changed.Name = old.GetName()
		if changed.GetName() != "" {
			changed.Words = old.GetWords()
		}
	}
	if x.GetKeepsPicture() {
		changed.Picture = old.GetPicture()
		changed.PictureType = old.GetPictureType()
	}

	s := profileFields(old)
	stamp := max(t.now, old.GetTs()+1)
	isEmpty := changed.SizeVT() == 0
	if named := changeDetails(changed, old, change); isEmpty && len(named) == 0 {
		s.erase(stamp)
	} else {
		// A profile that has a name can't be represented as unlisted, so an erasure must never remove the "listed" flag
		// while leaving the name.
		s.update(profileFields(changed), stamp, append(named, "listed")...)
	}
	return Result{}, t.mergeProfile(profileOf(x.GetUser(), s))
}

// mergeProfile is addProfile from versionFields on.
func (t *txn) mergeProfile(x *logpb.Profile, destinations ...string) error {
	old, err := t.profile(x.GetUser())
	if err != nil {
		return err
	}

	s := profileFields(x)
	hasChanged := true
	if old != nil {
		received := s
		s = profileFields(old)
		hasChanged = s.merge(received)
	}
	merged := profileOf(x.GetUser(), s)

	for _, former := range []*logpb.Profile{old, x} {
		losesName := former.GetName() != "" && former.GetName() != merged.GetName()
		losesPicture := len(former.GetPicture()) > 0 && !bytes.Equal(former.GetPicture(), merged.GetPicture())
		if losesName || losesPicture || losesDetail(former, merged) {
			t.recordDeletion()
		}
	}

	if !hasChanged {
		return nil
	}
	return t.storeProfile(merged, old.GetWords(), destinations)
}
