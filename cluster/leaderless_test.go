package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestShardIsLeaderlessOnlyIfHalfOfTheVotersSeeNoLeader(t *testing.T) {
	for voters, want := range map[string]bool{
		"":                                   false, // the region is not placed
		"none none none none none down hung": true,
		"none none down down":                true,
		"none none none down down down hung": false,
		"none none none none leader":         false,
		"none none none none slow":           false,
	} {
		clocktest.Bubble(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			names := strings.Fields(voters)
			got := pollLeaderless(ctx, time.Minute, names, func(ctx context.Context, voter string) leaderView {
				switch voter {
				case "none":
					return seesNoLeader
				case "slow":
					time.Sleep(lateViewsWait / 2) // virtual time
					return seesLeader
				case "leader":
					return seesLeader
				case "hung":
					<-ctx.Done()
				}
				return noResponse
			})
			require.Equal(t, want, got, voters)
			if got {
				require.NoError(t, ctx.Err(), "it waited for a voter that hangs")
			}
		})
	}
}

func TestVotersReportWhetherTheyHaveALeader(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	r.start("d") // has no shard
	view := func(from, of string) leaderView { return r.all[from].askLeaderView(t.Context(), of, 1) }
	eventually(t, "a has a leader", func() bool { return view("d", "a") == seesLeader && view("a", "a") == seesLeader })
	require.Equal(t, seesNoLeader, view("a", "d"))
	r.stop("b")
	r.stop("c")
	eventually(t, "a has none", func() bool { return view("d", "a") == seesNoLeader && view("a", "a") == seesNoLeader })
	require.Equal(t, noResponse, view("a", "b"))
}
