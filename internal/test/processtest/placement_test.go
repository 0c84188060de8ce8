package processtest

import (
	"testing"
	"time"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

// A shard moves to a fourth voter while users talk. Its messages and its search index go with it.
func TestShardMovesToANewVoter(t *testing.T) {
	t.Parallel()
	r := newPlacedRegion(t, 2)
	r.configure(build(t), []int{0, 1, 2}, placedReplicas)
	r.start(0, 1, 2, 3)
	c := r.gather(r.connect("ann", "", 0), r.connect("ben", "", 1), r.connect("cem", "", 3))
	c.postHeirlooms()
	c.talkDuring(func() {
		r.awaitTable(3)
		r.changeVoters("--add", 3)
		r.awaitDisks(r.awaitBalance(0, 1, 2, 3), 0, 1, 2, 3)
	})
	c.findHeirlooms(t)
	c.agree(t)
}

// A region of three voters sets log.replicas, grows to six, and shrinks to the three new ones, all while users talk.
// No acknowledged message is lost, duplicated or out of order, and nodes keep nothing of the shards that they gave up.
func TestPlacementGrowsAndShrinksARegion(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	old, added, all := []int{0, 1, 2}, []int{3, 4, 5}, []int{0, 1, 2, 3, 4, 5}
	r := newPlacedRegion(t, 4)
	r.configure(build(t), old, 0)
	r.start(old...)
	c := r.gather(r.connect("ann", "", 0, 1, 3), r.connect("ben", "", 1, 2, 4), r.connect("cem", "", 2, 0, 5))
	c.postHeirlooms()
	step := func(name string, happen func()) {
		t.Helper()
		began := time.Now()
		c.talkDuring(happen)
		c.findHeirlooms(t)
		c.agree(t)
		answer, _ := c.waits()
		t.Logf("%s: took %v; longest wait for an acknowledgment: %v",
			name, time.Since(began).Round(time.Second), answer.Round(time.Millisecond))
	}

	step("set log.replicas", func() {
		r.configure(build(t), old, placedReplicas)
		for _, i := range old {
			r.stop(i)
			r.start(i)
		}
		r.awaitTable(0)
	})
	step("grow", func() {
		r.start(added...)
		r.changeVoters("--add", added...)
		r.awaitDisks(r.awaitBalance(all...), all...)
	})
	step("shrink", func() {
		r.changeVoters("--no-wait --remove", old...)
		r.awaitDisks(r.awaitBalance(added...), all...)
	})
	step("restart", func() { // log.voters names only nodes without a shard, which must not bootstrap another log
		for _, i := range all {
			r.kill(i)
		}
		r.start(all...)
		r.awaitDisks(r.awaitBalance(added...), all...)
	})
	step("stop the removed nodes", func() { r.stop(old...) })
}
