package admin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
)

// MeasurementsPath is the path of the command below.
const MeasurementsPath = "/slo"

// MeasurementsRequest is the request of Client.Measurements.
type MeasurementsRequest struct {
	Since time.Time `json:"since"`
}

// Measurements streams the latency measurements of all regions since a time, and calls handle for each part. Each
// region has at least one part, possibly with only its name.
func (c *Client) Measurements(ctx context.Context, since time.Time, handle func(*latencypb.RecordPart) error) error {
	body, err := c.post(ctx, MeasurementsPath, MeasurementsRequest{Since: since})
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }() // it has been read

	for in := bufio.NewReader(body); ; {
		p := &latencypb.RecordPart{}
		err := protodelim.UnmarshalOptions{MaxSize: -1}.UnmarshalFrom(in, p)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the regions' measurements: %w", err)
		}

		if err := handle(p); err != nil {
			return fmt.Errorf("measurements of %s: %w", p.GetRegion(), err)
		}
	}
}

// ReportPath is where the admin listener serves the SLO report to browsers. A read-only credential is enough.
const ReportPath = "/slo/report"
