package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/removal"
)

var removeRegionRoute = route{
	"/remove-region",
	readAccessIf(func(req RemovalRequest) bool { return req.Dry }),
	operatorsOnly,
	(*Backend).removeRegion,
}

// RemovalRequest names the region to remove, and the new home of its users.
type RemovalRequest struct {
	Region string `json:"region"`
	To     string `json:"to"`
	Lost   bool   `json:"lost,omitempty"`
	Dry    bool   `json:"dry,omitempty"`
}

// RemovalResult says what was moved and what was lost.
type RemovalResult struct {
	removal.Result
	LostFiles        int64            `json:"lost_files"`                   // of which no remaining region has a copy
	LostFileExamples []files.LostFile `json:"lost_file_examples,omitempty"` // the first of them
}

// removalStatus is a line of the response to a RemovalRequest. The last one has a result or an error.
type removalStatus struct {
	Progress *removal.Progress `json:"progress,omitempty"`
	Result   *RemovalResult    `json:"result,omitempty"`
	Error    string            `json:"error,omitempty"`
}

// RemoveRegion moves everything out of a region, and reports the progress until that is done.
func (c *Client) RemoveRegion(
	ctx context.Context, req RemovalRequest, onProgress func(removal.Progress),
) (*RemovalResult, error) {
	body, err := c.post(ctx, removeRegionRoute, req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it has been read

	for lines := json.NewDecoder(body); ; {
		var s removalStatus
		switch err := lines.Decode(&s); {
		case s.Result != nil:
			return s.Result, nil
		case ctx.Err() != nil:
			return nil, errors.New("interrupted: run the command again to resume")
		case err != nil:
			return nil, fmt.Errorf("the node stopped responding: run the command again on any node in its region: %w",
				err)
		case s.Progress == nil:
			return nil, errors.New(s.Error)
		}
		onProgress(*s.Progress)
	}
}

// lostWarning is the first progress note of a lost region's removal, if the deployment has a database.
const lostWarning = "Warning: --lost doesn't read the lost region's rows in the database. If they still exist, " +
	"recover the region with empty disks instead, and then remove it without --lost, which keeps its history."

// removeRegion stops if the client disconnects.
func (b *Backend) removeRegion(w http.ResponseWriter, r *http.Request) {
	var req RemovalRequest
	if err := decodeStrictly(r.Body, &req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	send := streamLines[removalStatus](w)
	if req.Lost && b.Database != nil {
		send(removalStatus{Progress: &removal.Progress{Note: lostWarning}})
	}

	var result RemovalResult
	var err error
	result.Result, err = b.Region.Remover.RemoveRegion(r.Context(), removal.Request{
		Region:       req.Region,
		To:           req.To,
		IsLost:       req.Lost,
		IsDry:        req.Dry,
		Stays:        probe.IsUser,
		MoveFiles:    func(ctx context.Context) error { return b.moveFiles(ctx, req, &result) },
		CheckReaders: b.checkReaders,
		OnProgress:   func(p removal.Progress) { send(removalStatus{Progress: &p}) },
	})
	if err != nil {
		send(removalStatus{Error: err.Error()})
		return
	}
	send(removalStatus{Result: &result})
}

// moveFiles hands over the files that only the removed region has, and returns an error while some remain. It adds the
// files that no region has to result.
func (b *Backend) moveFiles(ctx context.Context, req RemovalRequest, result *RemovalResult) error {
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
	ctx, cancel := context.WithTimeout(ctx, StatusTimeout)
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
