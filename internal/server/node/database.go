package node

import (
	"context"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/store"
)

// databasePart writes the commit log to the history database, and reads older messages from it.
func databasePart(n *Node) part {
	if n.cfg.Store.URL == "" {
		return part{}
	}

	return part{
		open: func(context.Context) (err error) {
			n.database, err = store.Open(store.Config{
				URL:             n.cfg.Store.URL,
				Region:          n.cfg.Region,
				KeepContent:     n.cfg.Log.Keep,
				MaxBacklogBytes: uint64(n.cfg.Store.UnflushedBytes),
				WriteInterval:   store.WriteInterval,
				Place:           n.placeOf(residency.Database),
				OnUnavailable:   n.beginDatabaseOutage,
				Keyring:         n.keyring,
				Jobs:            n.jobs,
				Logger:          n.log,
			})
			if err == nil {
				n.commitLog.HasDatabase = true
				n.commitLog.IsBacklogFull = n.database.IsBacklogFull
			}
			return err
		},
		start: func(ctx context.Context) error {
			n.region.History.SetDatabase(n.database)
			n.database.Follow(n.region, n.cluster.WaitLeadership)
			n.metrics.register(n.database)
			return n.database.AwaitAdoption(ctx)
		},
		status: func(s *report.Sources) {
			s.Backlog = n.database.Backlog
			s.Watch(report.WrongDatabase.While(n.database.Mismatch))
			s.Watch(report.DatabaseUnreachable.While(n.database.Failure))
		},
		close: func() error { return n.database.Close() },
	}
}

// databaseFailure delivers an error if the node must stop because of what it has found in the database.
func (n *Node) databaseFailure() <-chan error {
	if n.database == nil {
		return nil
	}
	return n.database.Fatal()
}
