package shard

import (
	"cmp"
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// FoundProfiles is the result of Shard.Profiles.
type FoundProfiles struct {
	Profiles []*logpb.Profile
	More     bool // further profiles may match the words
}

// Profiles returns the profiles of the users q.Users of this shard. If q.Words is set, it instead returns the profiles
// that have words starting with q.Words.
func (s Shard) Profiles(ctx context.Context, q *querypb.ProfilesQuery) (FoundProfiles, error) {
	return profilesQuery.ask(ctx, s, q)
}

var profilesQuery = register(query[*querypb.ProfilesQuery, FoundProfiles]{
	isBulk: true,
	encodeRequest: func(q *querypb.ProfilesQuery) *request {
		return &request{Of: &querypb.AskRequest_Profiles{Profiles: q}}
	},
	decodeRequest: field((*request).GetProfiles),
	read: func(l leader, q *querypb.ProfilesQuery) (FoundProfiles, error) {
		if len(q.GetWords()) > 0 {
			found, more, err := l.FindProfiles(q.GetWords(), int(q.GetLimit()))
			return FoundProfiles{Profiles: found, More: more}, err
		}

		found, err := l.Profiles(q.GetUsers())
		if err == nil && q.GetPictures() {
			err = l.AddPictures(found)
		}
		return FoundProfiles{Profiles: found}, cmp.Or(err, l.MarkDeactivated(found))
	},
	encodeReply: func(found FoundProfiles) *reply { return &reply{Profiles: found.Profiles, More: found.More} },
	decodeReply: func(r *reply) (FoundProfiles, error) {
		return FoundProfiles{Profiles: r.GetProfiles(), More: r.GetMore()}, nil
	},
})
