package adminserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/region/removal"
)

var removeRegionRoute = route{
	admin.RemoveRegionPath,
	readAccessIf(func(req admin.RemovalRequest) bool { return req.Dry }),
	operatorsOnly,
	(*Backend).removeRegion,
}

// lostWarning is the first progress note of a lost region's removal, if the deployment has a database.
const lostWarning = "Warning: --lost doesn't read the lost region's rows in the database. If they still exist, " +
	"recover the region with empty disks instead, and then remove it without --lost, which keeps its history."

// removeRegion stops if the client disconnects.
func (b *Backend) removeRegion(w http.ResponseWriter, r *http.Request) {
	var req admin.RemovalRequest
	if err := decodeStrictly(r.Body, &req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	send := streamLines[admin.RemovalStatus](w)
	if req.Lost && b.Database != nil {
		send(admin.RemovalStatus{Progress: &removal.Progress{Note: lostWarning}})
	}

	var result admin.RemovalResult
	var err error
	result.Result, err = b.Region.Remover.RemoveRegion(r.Context(), removal.Request{
		Region:       req.Region,
		To:           req.To,
		IsLost:       req.Lost,
		IsDry:        req.Dry,
		Stays:        probe.IsUser,
		MoveFiles:    func(ctx context.Context) error { return b.moveFiles(ctx, req, &result) },
		CheckReaders: b.checkReaders,
		OnProgress:   func(p removal.Progress) { send(admin.RemovalStatus{Progress: &p}) },
	})
	if err != nil {
		send(admin.RemovalStatus{Error: err.Error()})
		return
	}
	send(admin.RemovalStatus{Result: &result})
}

// moveFiles hands over the files that only the removed region has, and returns an error while some remain. It adds the
// files that no region has to result.
func (b *Backend) moveFiles(ctx context.Context, req admin.RemovalRequest, result *admin.RemovalResult) error {
	if b.Files == nil {
		return nil
	}
	d, err := b.Files.Depending(ctx, req.Region, req.Lost)
	if err == nil && d.Remaining > 0 {
		err = fmt.Errorf("%d files (%d bytes) exist only in %s", d.Remaining, d.RemainingBytes, req.Region)
	}
	result.LostFiles, result.LostFileExamples = d.Lost, d.LostExamples
	return err
}

// checkReaders returns an error while the database or an export target is behind the region's commit log.
func (b *Backend) checkReaders(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, admin.StatusTimeout)
	defer cancel()

	status := b.Report.Region(ctx)
	behind := func(reader string, rows uint64, why string) error {
		return errors.New(strings.TrimSuffix(fmt.Sprintf("%s is %d rows behind: %s", reader, rows, why), ": "))
	}

	if len(status.Shards) != len(b.Region.Shards()) {
		return errors.New("the voters are not responding")
	}
	for _, s := range status.Shards {
		switch {
		case s.Leader == "" || (b.Database != nil && s.Backlog == nil):
			return fmt.Errorf("the leader of shard %d is not responding", s.Number)
		case s.Backlog != nil && s.Backlog.Rows > 0:
			return behind("the database", s.Backlog.Rows, s.Backlog.Why)
		}
	}

	for _, x := range status.Exports {
		if x.Rows > 0 || x.Why != "" {
			return behind("export target "+x.Target, x.Rows, x.Why)
		}
	}

	return nil
}
