package state

import (
	"errors"
	"io"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A restored state equals that of the archive, and accepts further entries.
func TestRestoreReplacesTheState(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	ahead, behind := rs.at("aa"), newTestRegions(t, "aa").at("aa")
	defer func() { require.NoError(t, behind.Close()) }()
	room := event.KeyedRoom("ann", "a room")
	require.Nil(t, ahead.append(&logpb.Command{CreateConversation: membership(room, "ann", "ann")})[0].Refusal)
	require.Nil(t, behind.append(&logpb.Command{CreateConversation: membership(event.KeyedRoom("ben", "another"), "ben", "ben")})[0].Refusal)
	said := func(n int) *logpb.Command {
		return &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: strconv.Itoa(n), Kind: event.KindMessage, Text: "hello"}}
	}
	for n := range 50 {
		require.Nil(t, ahead.append(said(n))[0].Refusal)
	}

	old := behind.Snapshot()
	it, err := engine.NewIter(old.r, nil, nil)
	require.NoError(t, err)
	restore(t, behind, ahead)
	require.Equal(t, ahead.dump(), behind.dump())

	require.True(t, it.First(), "an iterator in use goes on over what it saw")
	require.NoError(t, it.Close())
	_, err = old.Meta()
	require.ErrorIs(t, err, engine.ErrReplaced)
	_, err = old.Rows(0, 1)
	require.ErrorIs(t, err, engine.ErrReplaced)
	require.NoError(t, old.Close())

	behind.log, behind.live = slices.Clone(ahead.log), slices.Clone(ahead.live)
	require.Equal(t, ahead.append(said(50)), behind.append(said(50)))
	behind.reopen()
	require.Equal(t, ahead.dump(), behind.dump())
	behind.crash()
	require.Equal(t, ahead.dump(), behind.dump())

	archive, err := rs.at("bb").Archive("other")
	require.NoError(t, err)
	require.ErrorContains(t, behind.Restore(archive, "restoring"), "want a snapshot of aa")
	require.NoError(t, archive.Close())
	archive, err = ahead.Archive("short")
	require.NoError(t, err)
	require.ErrorIs(t, behind.Restore(io.LimitReader(archive, archive.Size-1), "restoring"), io.ErrUnexpectedEOF)
	require.NoError(t, archive.Close())
	require.Equal(t, ahead.dump(), behind.dump(), "what cannot be restored changes nothing")
}

func restore(t *testing.T, to, from *testRegion) {
	t.Helper()
	archive, err := from.Archive("archive")
	require.NoError(t, err)
	counted := &counter{r: archive}
	require.NoError(t, to.Restore(counted, "restoring"))
	require.Equal(t, archive.Size, counted.n)
	require.NoError(t, archive.Close())
	_, err = from.fs.Stat("archive")
	require.Error(t, err, "the copy is gone")
}

type counter struct {
	r io.Reader
	n int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

// A reader during a restore sees the old or the new state, or gets engine.ErrReplaced.
func TestReadDuringRestore(t *testing.T) {
	s := newTestRegions(t, "aa").at("aa")
	defer func() { require.NoError(t, s.Close()) }()
	room := event.KeyedRoom("ann", "a room")
	require.Nil(t, s.append(&logpb.Command{CreateConversation: membership(room, "ann", "ann")})[0].Refusal)
	other := newTestRegions(t, "aa").at("aa")
	defer func() { require.NoError(t, other.Close()) }()
	other.log = nil
	restore(t, other, s)

	done := make(chan struct{})
	var reading sync.WaitGroup
	for range 2 {
		reading.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
				}
				now := other.Snapshot()
				for _, r := range []Reader{other.Reader, now.Reader} {
					page, _, err := r.Page(room, Query{Limit: 10})
					rows, rowsErr := r.Rows(0, 10)
					if err == nil && len(page) != 1 || rowsErr == nil && len(rows) != 1 {
						t.Errorf("%d events, %d rows, want 1 of each", len(page), len(rows))
					}
					if err := errors.Join(err, rowsErr); err != nil && !errors.Is(err, engine.ErrReplaced) {
						t.Error(err)
					}
				}
				if err := now.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	for range 20 {
		restore(t, other, s)
	}
	close(done)
	reading.Wait()
}
