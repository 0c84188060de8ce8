package region

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Profiles returns the profiles of the users q.Users of this shard. If q.Words is set, it returns the profiles whose words begin
// with these instead.
func (s Shard) Profiles(ctx context.Context, q *querypb.ProfilesQuery) ([]*logpb.Profile, error) {
	found, err := query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Profiles{Profiles: q}}, func(l *commitlog.Leader) (found []*logpb.Profile, err error) {
		if len(q.GetWords()) > 0 {
			return l.FindProfiles(q.GetWords(), int(q.GetLimit()))
		}
		found, err = l.Profiles(q.GetUsers())
		if err == nil && q.GetPictures() {
			err = l.AddPictures(found)
		}
		return found, err
	}, field((*querypb.AskReply).GetProfiles))
	if errors.Is(err, ErrUnsupported) { // the leader runs an earlier version, whose log has no profiles
		return nil, nil
	}
	return found, err
}

// Invitations returns the invitations to a conversation that this region stores, including those that have ended.
func (s Shard) Invitations(ctx context.Context, conv event.Conv) ([]*logpb.Invitation, error) {
	all, err := query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Invitations{Invitations: conv[:]}},
		func(l *commitlog.Leader) ([]*logpb.Invitation, error) { return l.Invitations(conv) }, field((*querypb.AskReply).GetInvitations))
	if errors.Is(err, ErrUnsupported) {
		return nil, nil
	}
	return all, err
}

// SetProfile replaces a user's profile in all regions.
func (r *Region) SetProfile(ctx context.Context, x *logpb.Profile) error {
	_, err := r.UserShard(x.GetUser()).Execute(ctx, &logpb.Command{PutProfile: x})
	return err
}

// Profile returns a user's profile with the picture, or nil.
func (r *Region) Profile(ctx context.Context, user string) (*logpb.Profile, error) {
	found, err := r.UserShard(user).Profiles(ctx, &querypb.ProfilesQuery{Users: []string{user}, Pictures: true})
	return first(found), err
}

// Profiles returns the profiles of those users who have one, without pictures and in no order.
func (r *Region) Profiles(ctx context.Context, users []string) ([]*logpb.Profile, error) {
	byShard := make(map[int][]string)
	for _, user := range users {
		shard := event.UserShard(user, len(r.shards))
		byShard[shard] = append(byShard[shard], user)
	}
	return r.profiles(ctx, func(shard int) *querypb.ProfilesQuery {
		if len(byShard[shard]) == 0 {
			return nil
		}
		return &querypb.ProfilesQuery{Users: byShard[shard]}
	})
}

// FindProfiles returns the profiles whose words begin with the given ones, sorted by name: at most limit from each shard.
func (r *Region) FindProfiles(ctx context.Context, words []string, limit int) ([]*logpb.Profile, error) {
	if len(words) == 0 {
		return nil, nil
	}
	found, err := r.profiles(ctx, func(int) *querypb.ProfilesQuery { return &querypb.ProfilesQuery{Words: words, Limit: toUint32(limit)} })
	slices.SortFunc(found, func(a, b *logpb.Profile) int {
		return cmp.Or(cmp.Compare(a.GetName(), b.GetName()), cmp.Compare(a.GetUser(), b.GetUser()))
	})
	return found, err
}

// profiles sends each shard the query that queryFor returns. It skips shards for which that is nil.
func (r *Region) profiles(ctx context.Context, queryFor func(shard int) *querypb.ProfilesQuery) ([]*logpb.Profile, error) {
	found := make([][]*logpb.Profile, len(r.shards))
	reads, ctx := errgroup.WithContext(ctx)
	for i, shard := range r.shards {
		if request := queryFor(i); request != nil {
			reads.Go(func() (err error) {
				found[i], err = shard.Profiles(ctx, request)
				return err
			})
		}
	}
	err := reads.Wait()
	return slices.Concat(found...), err
}

// eraseProfile removes a user's profile, if there is one.
func (r *Region) eraseProfile(ctx context.Context, user string) error {
	x, err := r.Profile(ctx, user)
	if err != nil || len(x.GetWords()) == 0 && x.GetName() == "" && len(x.GetPictureHash()) == 0 {
		return err
	}
	return r.SetProfile(ctx, &logpb.Profile{User: user})
}

// Invitations returns the invitations to a room by the region that stores them, and the regions that did not answer.
func (r *Region) Invitations(ctx context.Context, conv event.Conv) (all map[string][]*logpb.Invitation, unreachable []string, err error) {
	all = make(map[string][]*logpb.Invitation)
	if all[r.name], err = r.ShardOf(conv).Invitations(ctx, conv); err != nil || r.others == nil {
		return all, nil, err
	}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, name := range r.others.Names() {
		asking.Go(func() {
			found, err := r.others.Invite(ctx, name, nil, conv)
			mu.Lock()
			defer mu.Unlock()
			if all[name] = found; err != nil {
				unreachable = append(unreachable, name)
			}
		})
	}
	asking.Wait()
	slices.Sort(unreachable)
	return all, unreachable, nil
}
