package shard

import (
	"cmp"
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Profiles returns the profiles of the users q.Users of this shard. If q.Words is set, it instead returns the profiles
// whose words start with those.
func (s Shard) Profiles(ctx context.Context, q *querypb.ProfilesQuery) ([]*logpb.Profile, error) {
	return profilesQuery.ask(ctx, s, q)
}

var profilesQuery = register(query[*querypb.ProfilesQuery, []*logpb.Profile]{
	encodeRequest: func(q *querypb.ProfilesQuery) *request {
		return &request{Of: &querypb.AskRequest_Profiles{Profiles: q}}
	},
	decodeRequest: field((*request).GetProfiles),
	read: func(l leader, q *querypb.ProfilesQuery) ([]*logpb.Profile, error) {
		if len(q.GetWords()) > 0 {
			return l.FindProfiles(q.GetWords(), int(q.GetLimit()))
		}
		found, err := l.Profiles(q.GetUsers())
		if err == nil && q.GetPictures() {
			err = l.AddPictures(found)
		}
		return found, cmp.Or(err, l.MarkDeactivated(found))
	},
	encodeReply:        func(found []*logpb.Profile) *reply { return &reply{Profiles: found} },
	decodeReply:        field((*reply).GetProfiles),
	emptyIfUnsupported: true,
})
