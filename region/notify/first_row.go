package notify

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog"
)

const (
	// firstRowsStep is how many rows firstRow examines at once.
	firstRowsStep = 1 << 12
	// maxFirstRows bounds the rows that firstRow examines in all. A shard writes fewer within activeTime.
	maxFirstRows = 1 << 20
)

// firstRow returns the row after which a worker begins if the log has no position. It then notifies users of the
// messages that arrived within the last activeTime too: a worker that has failed before it could store a position may
// not have handled them.
func (w *worker) firstRow(ctx context.Context) (after uint64, err error) {
	err = w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		after, err = w.lastRowBefore(l, w.cfg.Now().Add(-activeTime).UnixMilli())
		return err
	})
	return after, err
}

// lastRowBefore returns the last row that was certainly written before a time, in milliseconds. Only events that this
// log has accepted date a row: the stamp of an event from another region does not say when it arrived here.
func (w *worker) lastRowBefore(l commitlog.LeaderView, since int64) (uint64, error) {
	meta, err := l.Meta()
	if err != nil {
		return 0, err
	}

	end := l.LastRow()
	oldest := max(meta.GetCompacted(), end-min(end, maxFirstRows))
	for end > oldest {
		start := max(oldest, end-min(end, firstRowsStep))
		var found uint64
		for at := start; at < end; {
			rows, err := l.Rows(at, int(end-at))
			if err != nil || len(rows) == 0 {
				return end, err
			}

			for _, row := range rows {
				e := row.NewEvent()
				isDated := e != nil && !e.Imported && e.Origin == meta.GetBootstrap().GetOrigin()
				if isDated && e.Stamp.TS < since {
					found = row.N
				}
			}
			at = rows[len(rows)-1].N
		}

		if found > 0 {
			return found, nil
		}
		end = start
	}

	return oldest, nil
}
