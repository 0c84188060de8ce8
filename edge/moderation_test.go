package edge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestMembersReportAndOwnersBan(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	cyd, _ := n.connect("cyd")
	ann.send(&wire.Create{ID: 50, Kind: event.ConvRoom, Name: "Tea", Public: true})
	room := answer[*wire.Conversation](ann, 50).ID
	ben.send(&wire.JoinRoom{ID: 50, Conv: room})
	answer[*wire.Conversation](ben, 50)
	sent := answer[*wire.Sent](ben, ben.say(room, "spam"))

	report := &wire.Report{ID: 51, Conv: room, Ref: sent.ID, Reason: "spam"}
	cyd.send(report)
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](cyd, 51).Code)
	ben.send(report)
	require.Equal(t, wire.CodeForbidden, answer[*wire.Error](ben, 51).Code)
	ann.send(report)
	answer[*wire.OK](ann, 51)
	report.Reason = "boring"
	ann.send(report)
	require.Contains(t, answer[*wire.Error](ann, 51).Message, "want spam")

	ben.send(&wire.ListBans{ID: 52, Conv: room})
	require.Equal(t, "Only room owners can manage bans.", answer[*wire.Error](ben, 52).Message)
	ann.send(&wire.Ban{ID: 53, Conv: room, User: "ben"})
	answer[*wire.OK](ann, 53)
	ben.send(&wire.JoinRoom{ID: 54, Conv: room})
	require.Equal(t, "You're banned from this room.", answer[*wire.Error](ben, 54).Message)
	ann.send(&wire.Add{ID: 55, Conv: room, Users: []string{"ben"}})
	require.Equal(t, "ben is banned from this room.", answer[*wire.Error](ann, 55).Message)
	ann.send(&wire.ListBans{ID: 56, Conv: room})
	bans := answer[*wire.Bans](ann, 56).Bans
	require.Equal(t, []wire.BannedUser{{User: "ben", By: "ann", TS: bans[0].TS}}, bans)

	ann.send(&wire.Unban{ID: 57, Conv: room, User: "ben"})
	answer[*wire.OK](ann, 57)
	ben.send(&wire.JoinRoom{ID: 58, Conv: room})
	answer[*wire.Conversation](ben, 58)
}

func TestOwnerBansAndUnbansOverHTTP(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.connect("ben")
	ann := n.apiUser("ann")
	bans := "/v1/conversations/" + ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string) + "/bans"
	ann.must("PUT", bans+"/ben", "")
	require.Len(t, ann.must("GET", bans, "")["bans"], 1)
	ann.must("DELETE", bans+"/ben", "")
	require.Empty(t, ann.must("GET", bans, "")["bans"])
}
