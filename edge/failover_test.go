package edge

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// silentRegion is the view of a region that is lost, and that ap-south serves as its standby from a time on.
type silentRegion struct {
	peers.Links

	servedFrom time.Time
}

func (silentRegion) Names() []string { return []string{"ap-south", "eu-west"} }

func (r silentRegion) Info(name string) peers.Info {
	if name == "ap-south" {
		return peers.Info{IsKnown: true, Failovers: []*logpb.Failover{{Region: "eu-west", Active: !time.Now().Before(r.servedFrom)}}}
	}
	return peers.Info{IsKnown: true, Standby: "ap-south", SilentSince: r.servedFrom.Add(-10 * time.Second)}
}

func (silentRegion) IsAway(string) bool { return false }

func (silentRegion) Conn(name string) (grpc.ClientConnInterface, error) {
	if name == "eu-west" {
		return nil, shard.ErrUnavailable
	}
	return regiontest.Answer(func(context.Context, *querypb.HomeRequest) (*querypb.HomeReply, error) {
		return &querypb.HomeReply{}, nil
	})
}

// A client whose sign-in needs a lost region is not refused, but waits until the standby of that region has taken over.
func TestClientWaitsForTheStandbyOfALostRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		servedFrom := time.Now().Add(maxFailoverWait / 2)
		n := startPipes(t, func(c *Config) {
			c.Heartbeat = time.Hour // a pipe has no room for the answer to a ping while the client waits
			c.Region = region.New(c.Region.Name(), c.Region.Shards(), silentRegion{servedFrom: servedFrom})
		})
		_, w := n.connect("ann")
		require.Equal(t, "us-east", w.Home)
		require.Less(t, time.Since(servedFrom), maxFailoverWait/2)

		home, err := n.server.signInAfterFailover(t.Context(), auth.Identity{User: "ann"}, "eu-west", shard.ErrUnavailable)
		require.NoError(t, err)
		require.Equal(t, "us-east", home, "the failover came during the first attempt")
	})
}
