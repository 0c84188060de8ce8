package export

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestTargetGetsOneNoticeOfAnExpiry(t *testing.T) {
	const days = 3 * 24 * time.Hour
	var skipped atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(skipped.Load())) }
	l := regiontest.OpenLog(t, commitlog.Config{Now: now})
	r, received := &testRegion{t: t, log: l, Region: region.New("aa", l.Set, nil)}, newInbox(t)
	r.restart(received.webhook("one", func(int) bool { return false }))
	t.Cleanup(r.Exporter.Close)
	r.begun("one")

	room, joined := r.room()
	r.say(room, "one")
	r.say(room, "two")
	want := []string{joined, "message one", "message two"}
	received.expect(room, want...)

	r.do(room, &logpb.Command{SetRetention: &logpb.Retention{Days: 1}})
	skipped.Store(int64(days))
	r.do(room, &logpb.Command{AdvanceRetention: days.Milliseconds()})
	r.do(room, &logpb.Command{ExpireEvents: [][]byte{room[:]}})
	view, err := r.ShardOf(room).Conversation(t.Context(), room)
	require.NoError(t, err)
	want = append(want, fmt.Sprintf(`expired {"conv":%q,"before":%d}`, room, view.ExpiredBefore))
	received.expect(room, want...)

	r.say(room, "three")
	received.expect(room, append(want, "message three")...)
}
