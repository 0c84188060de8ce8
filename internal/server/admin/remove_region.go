package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/removal"
)

// RemoveRegionPath is the path of the command below.
const RemoveRegionPath = "/remove-region"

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

// RemovalStatus is a line of the response to a RemovalRequest. The last one has a result or an error.
type RemovalStatus struct {
	Progress *removal.Progress `json:"progress,omitempty"`
	Result   *RemovalResult    `json:"result,omitempty"`
	Error    string            `json:"error,omitempty"`
}

// RemoveRegion moves everything out of a region, and reports the progress until that is done.
func (c *Client) RemoveRegion(
	ctx context.Context, req RemovalRequest, onProgress func(removal.Progress),
) (*RemovalResult, error) {
	body, err := c.post(ctx, RemoveRegionPath, req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // it has been read

	for lines := json.NewDecoder(body); ; {
		var s RemovalStatus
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
