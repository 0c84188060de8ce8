package state

import (
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// addBotInGeneration creates a bot of ann, with the generation that the region knows.
func (s *testRegion) addBotInGeneration(user string) {
	c := newBot(user)
	c.PutBot.Warrant = &logpb.Warrant{Issued: 1 << 32, Generation: GenerationOf(s.ann())}
	s.do(c)
}

// activeBots returns the bots of ann that work.
func (s *testRegion) activeBots() (names []string) {
	bots, err := s.Bots("ann")
	require.NoError(s.w.t, err)
	for _, b := range bots {
		if isActive(b) {
			names = append(names, b.GetUser())
		}
	}
	return names
}

// bb is the standby, and its clock is ahead. Only entries of version 5 end anything.
func TestNewPasswordEndsBotsAndDigestsThatItsRegionHadNotSeen(t *testing.T) {
	for version, want := range map[uint32]struct {
		bots  []string
		email string
	}{
		4:                  {[]string{"ann:cut-off", "ann:known", "ann:later", "ann:released"}, "intruder@example.net"},
		versionGenerations: {[]string{"ann:later"}, ""},
	} {
		rs, aa, bb := regionsWithPhone(t, version)
		aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "aa"}})
		aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 1}})
		aa.do(newBot("ann:released"))
		aa.addBotInGeneration("ann:known")
		rs.replicateAll(true)

		aa.changeAnn(&logpb.LoginChange{Set: password("new"), SignsOut: true})
		aa.addBotInGeneration("ann:later")
		bb.addBotInGeneration("ann:cut-off")
		bb.do(&logpb.Command{
			ChangeNotifications: &logpb.NotificationChange{User: "ann", Email: new("intruder@example.net")},
		})
		rs.replicateAll(true)
		for _, s := range rs.sites {
			require.Equal(t, want.bots, s.activeBots(), "%s at version %d", s.region, version)
		}
		atHome, err := aa.Notifications([]string{"ann"})
		require.NoError(t, err)
		atStandby, err := bb.Notifications([]string{"ann"})
		require.NoError(t, err)
		require.Equal(t, want.email, atHome[0].GetEmail())
		require.True(t, proto.Equal(atHome[0].GetEmailGeneration(), atStandby[0].GetEmailGeneration()))
		require.Equal(t, want.email, atStandby[0].GetEmail())
	}
}

func TestStaleCopyOfAnErasedLoginEndsNothing(t *testing.T) {
	_, aa, _ := regionsWithPhone(t, versionGenerations)
	aa.changeAnn(&logpb.LoginChange{SignsOut: true})
	stale := aa.ann()
	aa.changeAnn(&logpb.LoginChange{Erases: true})
	aa.addDevice("later")
	aa.addBotInGeneration("ann:later")
	aa.do(&logpb.Command{MergeLogin: stale})
	require.NotNil(t, LoginField(aa.ann(), FieldDevice+"later"))
	require.Equal(t, []string{"ann:later"}, aa.activeBots())
}
