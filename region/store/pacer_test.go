package store

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestWriterPausesOnlyAfterABurst(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p, start := newPacer(WriteInterval), time.Now()
		for range burstWrites {
			p.pause(t.Context())
		}
		require.Zero(t, time.Since(start))

		p.pause(t.Context())
		require.Equal(t, WriteInterval, time.Since(start))
	})
}

func TestBusyWriterCollectsRowsAndDrainsThemWithoutAPause(t *testing.T) {
	storetest.Each(t, func(t *testing.T, url string) {
		near, _ := migrate(t, url)
		us := newTestRegion(t, near, url)
		us.cfg.WriteInterval = 24 * time.Hour
		st := us.open()
		defer func() { require.NoError(t, st.Close(), "a pause doesn't hold up the shutdown") }()
		for _, w := range *st.writers.Load() {
			require.True(t, w.pacer.burst.AllowN(time.Now(), burstWrites))
		}
		room := us.room("ann")
		w := (*st.writers.Load())[room.Shard(2)]
		us.written(st)

		const messages = 520 // more than one batch
		for range messages {
			us.say(room, "ann", "hello")
		}
		b, _ := st.Backlog(t.Context(), w.number)
		require.GreaterOrEqual(t, b.Rows, uint64(messages))

		w.pacer.hurry.Send()
		us.written(st)

		us.say(room, "ann", "for a backfill that waits")
		require.NoError(t, w.awaitWritten(t.Context()))

		before := w.writtenUpTo.Load()
		us.say(room, "ann", "just before the shutdown")
		require.NoError(t, st.Close())
		require.Greater(t, w.writtenUpTo.Load(), before)
	})
}

func TestBusyWriterClosesWhileTheDatabaseHangs(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	us.cfg.WriteInterval = 10 * time.Millisecond
	us.cfg.Timeout = time.Hour
	st := us.open()
	room := us.room("ann")
	us.written(st)

	w := (*st.writers.Load())[room.Shard(2)]
	w.pacer.burst.SetBurst(0)
	require.True(t, w.pacer.isBusy())
	beginWith(t, url, "LOCK TABLE events IN SHARE MODE")
	us.say(room, "ann", "for the next leader")

	require.NoError(t, st.Close())
	require.Empty(t, rows(t, url, "SELECT text FROM events WHERE kind = 'message'"))
}
