package node

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// The calls that regions of the previous release make.
var (
	releasedMethods = map[string]string{
		"parley.files.v1.Files":         "Append Create Depending Find Finish Locate Remove Settle Used",
		"parley.inventory.v1.Inventory": "Find FindFiles",
		"parley.link.v1.Region": `Adopt Arrived ChangeRoom Confirm ConfirmReplicas Erase FindBindings Home Invite
			ListRooms Page Remove RoomSigners Search ServeLogin ServeRecipient SignUp`,
	}
	releasedJSONCalls = `
		bans delete-message drain/catch-up drain/check drain/progress export/account export/events export/last-seen
		export/replicas export/threads follow/health follow/offer follow/visits follows import-claim-links import-file
		import-find-conversation import-find-groups import-find-message import-find-users import-history
		import-mail-links import-target import-users imported-conversation imported-groups kept-text members move-user
		preview-retention reported settings standby-lack status users`
)

func TestNodeServesTheCallsOfThePreviousRelease(t *testing.T) {
	c := testConfig(t)
	c.Files.To = t.TempDir()
	n, err := New(t.Context(), c, quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(t.Context()))
	conn, err := n.cluster.Conn(n.cfg.Node)
	require.NoError(t, err)

	// The requests are empty, so most calls refuse them.
	requireServed := func(name, method string, request proto.Message) {
		err := conn.Invoke(t.Context(), method, request, &emptypb.Empty{})
		require.NotEqual(t, codes.Unimplemented, status.Code(err), name)
		require.NotContains(t, status.Convert(err).Message(), "starting", name)
	}
	for service, methods := range releasedMethods {
		for method := range strings.FieldsSeq(methods) {
			var request proto.Message = &emptypb.Empty{}
			if method == "ServeLogin" { // an empty one looks like a request of a later version
				request = &logpb.LoginRequest{Read: "ann"}
			}
			requireServed(method, "/"+service+"/"+method, request)
		}
	}
	for name := range strings.FieldsSeq(releasedJSONCalls) {
		requireServed(name, "/parley.admin.v1.Admin/Call", &querypb.CallRequest{Name: name})
	}
}
