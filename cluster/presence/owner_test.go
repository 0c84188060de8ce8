package presence

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// While a new owner waits for registrations, it answers all watchers of a user as soon as one of them has sent the
// status from the previous owner.
func TestNewOwnerAnswersEveryWatcher(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		o := newOwner(slog.New(slog.DiscardHandler))
		o.setNodes([]string{"us-east-1", "us-east-2", "us-east-3"})
		call := func(node string) *registrant {
			return o.addRegistrant(node, newOutbox[*presencepb.Presence](new(atomic.Uint64)), func() {})
		}
		told := func(r *registrant) Status { return fromProto("ben", r.outbox.updates["ben"]) }
		online := Status{"ben", Online, now()}

		later, earlier, home := call("us-east-1"), call("us-east-2"), call("us-east-3")
		o.register(later, &presencepb.Registration{User: "ben", Watched: true})
		require.Empty(t, told(later).State, "nobody knows yet")
		o.register(earlier, &presencepb.Registration{User: "ben", Watched: true, LastKnown: online.proto()})
		o.register(home, &presencepb.Registration{User: "ben", Local: online.proto()})
		time.Sleep(2 * downgradeDelay) // virtual time
		o.showDelayed()
		require.Equal(t, online, told(later))
		require.Empty(t, told(earlier).State, "it knows that")
	})
}
