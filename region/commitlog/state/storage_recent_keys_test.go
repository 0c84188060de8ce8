package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// requireRepeats requires that each of the keys "0" to "count-1" is recognized.
func (s *testRegion) requireRepeats(room event.Conv, count int) {
	s.w.t.Helper()
	for i := range count {
		message := &logpb.Event{Conv: room[:], From: "a0", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "other"}
		require.Equal(s.w.t, coded.Conflict, s.try(&logpb.Command{PostEvent: message}), "key %d", i)
	}
}

func TestFilterForgetsNoKeyThatIsNotFlushed(t *testing.T) {
	knob.RecentKeys.Turn(4)
	defer knob.RecentKeys.Turn(0)
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	filters := make(map[*keyFilter]bool)
	for i := range 100 {
		aa.say(room, "a0", fmt.Sprint(i))
		if i%25 == 24 {
			require.NoError(t, engine.Pebble(aa.DB).Flush())
		}
		aa.requireRepeats(room, i+1)
		filters[aa.recentKeys.previous] = true
	}
	require.Greater(t, len(filters), 3, "it forgets those that are")
}

func TestKeysAreRecognizedAfterARestoreAndARestart(t *testing.T) {
	rs, others := newTestRegions(t, "aa"), newTestRegions(t, "aa")
	defer rs.close()
	defer others.close()
	ahead, behind := rs.at("aa"), others.at("aa")
	room := ahead.room("a0")
	behind.say(behind.room("a0"), "a0", "0") // its memtable overlaps the snapshot
	for i := range 10 {
		ahead.say(room, "a0", fmt.Sprint(i))
	}
	restore(t, behind, ahead)
	behind.log, behind.live = slices.Clone(ahead.log), slices.Clone(ahead.live)
	behind.requireRepeats(room, 10)
	ahead.reopen()
	ahead.requireRepeats(room, 10)
	ahead.say(room, "a0", "10")
	ahead.crash()
	ahead.requireRepeats(room, 11)
}

func BenchmarkKeyFilter(b *testing.B) {
	var filter recentKeys
	key := idempotencyKeyOf(&event.Event{From: "ann", Key: "1"})
	b.ReportAllocs()
	for b.Loop() {
		key[1]++
		filter.mayHave(key)
		filter.add(key)
	}
}
