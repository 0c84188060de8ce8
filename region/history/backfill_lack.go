package history

import (
	"cmp"
	"context"

	"github.com/parley-chat/parley/region/querypb"
)

// maxLackPages is how many pages of a shard's backfills LackFor counts.
const maxLackPages = 5

// Lack is the older history that a region has yet to copy for the users of another.
type Lack struct {
	Conversations int    `json:"conversations"`
	Events        uint64 `json:"events"`
	IsMinimum     bool   `json:"is_minimum,omitempty"` // there were too many conversations to count
	Why           string `json:"why,omitempty"`        // why one of them is waiting
}

// LackFor counts what this region lacks of the conversations whose members have a home region.
func (h *History) LackFor(ctx context.Context, home string) (lack Lack, _ error) {
	for _, sh := range h.shards {
		q := &querypb.InventoryQuery{Part: querypb.InventoryQuery_BACKFILLS, Home: home}
		for range maxLackPages {
			page, err := sh.Inventory(ctx, q)
			if err != nil {
				return Lack{}, err
			}

			for _, v := range page.GetConversations() {
				lack.add(v)
			}
			q.Start = page.GetNext()
			if len(q.GetStart()) == 0 {
				break
			}
		}
		lack.IsMinimum = lack.IsMinimum || len(q.GetStart()) > 0
	}
	return lack, nil
}

func (l *Lack) add(v *querypb.View) {
	l.Conversations++
	l.Why = cmp.Or(l.Why, v.GetBackfillProblem())
	for _, p := range v.GetHistoryStart() {
		l.Events += p.GetSeq()
	}
}
