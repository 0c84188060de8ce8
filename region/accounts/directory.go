package accounts

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// Directory has the profiles of users, and finds their contacts and blocks.
type Directory struct{ shards shard.Set }

// SetProfile replaces a user's name and picture in all regions. A profile in which only User is set erases all fields.
func (d *Directory) SetProfile(ctx context.Context, x *logpb.Profile) error {
	_, err := d.shards.OfUser(x.GetUser()).Execute(ctx, &logpb.Command{PutProfile: x})
	return err
}

// ChangeProfile is SetProfile, and also changes the user's status or time zone.
func (d *Directory) ChangeProfile(ctx context.Context, x *logpb.ProfileChange) error {
	_, err := d.shards.OfUser(x.GetProfile().GetUser()).Execute(ctx, &logpb.Command{ChangeProfile: x})
	return err
}

// Profile returns a user's profile with the picture, or nil.
func (d *Directory) Profile(ctx context.Context, user string) (*logpb.Profile, error) {
	found, err := d.shards.OfUser(user).Profiles(ctx, &querypb.ProfilesQuery{Users: []string{user}, Pictures: true})
	if len(found.Profiles) == 0 {
		return nil, err
	}
	return found.Profiles[0], err
}

// Profiles returns the profiles of those users who have one, without pictures and in no order.
func (d *Directory) Profiles(ctx context.Context, users []string) ([]*logpb.Profile, error) {
	byShard := d.shards.SplitUsers(users)
	found, err := d.profiles(ctx, slices.Collect(maps.Keys(byShard)), func(number int) *querypb.ProfilesQuery {
		return &querypb.ProfilesQuery{Users: byShard[number]}
	})
	return found.Profiles, err
}

// FindProfiles returns the profiles of active users that match the words in a text, as state.Reader.FindProfiles does,
// and reports whether more may match. Each shard contributes at most limit, but the user whose user name is the text is
// never left out. That user comes first, then those whose name is the text, and then the others by name.
func (d *Directory) FindProfiles(ctx context.Context, text string, limit int) ([]*logpb.Profile, bool, error) {
	words := nameWords(text)
	user := strings.TrimSpace(text)
	found, err := d.findWords(ctx, words, limit)
	if unfolded := unfoldedWords(text); err == nil && !slices.Equal(unfolded, words) {
		var others shard.FoundProfiles
		others, err = d.findWords(ctx, unfolded, limit)
		found = combine(found, others)
	}
	if split := splitUnspaced(words); err == nil && !found.More && len(split) > len(words) {
		var others shard.FoundProfiles // the name may have a space where the text has none
		others, err = d.findWords(ctx, split, limit)
		others.Profiles = MatchProfiles(text, others.Profiles)
		found = combine(found, others)
	}

	all := found.Profiles
	if err == nil && found.More && event.CheckUser(user) == nil {
		var named []*logpb.Profile
		named, err = d.Profiles(ctx, []string{user, strings.ToLower(user)})
		all = append(all, slices.DeleteFunc(named, isUnlisted)...)
	}
	return sortByExactness(text, all), found.More, err
}

func (d *Directory) findWords(ctx context.Context, words []string, limit int) (shard.FoundProfiles, error) {
	if len(words) == 0 {
		return shard.FoundProfiles{}, nil
	}
	return d.profiles(ctx, fanout.Numbers(len(d.shards)), func(int) *querypb.ProfilesQuery {
		return &querypb.ProfilesQuery{Words: words, Limit: uint32(limit)}
	})
}

// profiles sends some shards the query that queryFor returns. With an error, it returns what the other shards have.
func (d *Directory) profiles(
	ctx context.Context, numbers []int, queryFor func(shard int) *querypb.ProfilesQuery,
) (shard.FoundProfiles, error) {
	ask := func(ctx context.Context, i int) (shard.FoundProfiles, error) {
		return d.shards[i].Profiles(ctx, queryFor(i))
	}
	found, err := fanout.Partial(ctx, shard.Timeout, numbers, ask)
	return combine(found...), err
}

func combine(parts ...shard.FoundProfiles) (all shard.FoundProfiles) {
	for _, part := range parts {
		all.Profiles = append(all.Profiles, part.Profiles...)
		all.More = all.More || part.More
	}
	return all
}

// eraseProfile removes a user's profile, if there is one.
func (d *Directory) eraseProfile(ctx context.Context, user string) error {
	x, err := d.Profile(ctx, user)
	hasDetails := x.GetStatus() != nil || x.GetTimeZone() != "" || x.GetHidesTime()
	isEmpty := len(x.GetWords()) == 0 && x.GetName() == "" && len(x.GetPictureHash()) == 0 && !hasDetails
	if err != nil || isEmpty {
		return err
	}
	return d.SetProfile(ctx, &logpb.Profile{User: user})
}

// Contacts returns the users in others who share a conversation with user. The key is the name of the contact. Contacts
// sends one query to each shard. If a lost shard could change the result for some users, it returns the other contacts
// and shard.ErrLost.
func (d *Directory) Contacts(ctx context.Context, user string, others []string) (map[string]state.Contact, error) {
	numbers := fanout.Numbers(len(d.shards))
	isLost := make([]bool, len(d.shards))
	found, err := fanout.All(ctx, shard.Timeout, numbers, func(ctx context.Context, i int) ([]state.Contact, error) {
		contacts, err := d.shards[i].Contacts(ctx, user, others)
		isLost[i] = errors.Is(err, shard.ErrLost)
		if isLost[i] {
			err = nil
		}
		return contacts, err
	})
	if err != nil {
		return nil, err
	}

	all := make(map[string]state.Contact, len(others))
	for _, contacts := range found {
		for _, c := range contacts {
			earlier := all[c.User]
			c.KnowsUser = c.KnowsUser || earlier.KnowsUser
			c.IsBlocked = c.IsBlocked || earlier.IsBlocked
			all[c.User] = c
		}
	}

	if !slices.Contains(isLost, true) {
		return all, nil
	}
	for _, other := range others {
		c := all[other]
		mayBeBlocked := isLost[event.Direct(user, other).Shard(len(d.shards))]
		if other != user && (mayBeBlocked || (!c.KnowsUser && !c.IsBlocked)) {
			delete(all, other)
			err = shard.ErrLost
		}
	}

	return all, err
}
