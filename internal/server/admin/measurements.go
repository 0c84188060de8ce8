package admin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var measurementsRoute = route{"/slo", readAccess, operatorsOnly, (*Backend).measurements}

type measurementsRequest struct {
	Since time.Time `json:"since"`
}

// Measurements streams the latency measurements of all regions since a time, and calls handle for each part. Each
// region has at least one part, possibly with only its name.
func (c *Client) Measurements(ctx context.Context, since time.Time, handle func(*latencypb.RecordPart) error) error {
	body, err := c.post(ctx, measurementsRoute, measurementsRequest{Since: since})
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

// measurements queries the regions one at a time, so that their measurements do not have to fit in memory.
func (b *Backend) measurements(w http.ResponseWriter, r *http.Request) {
	var req measurementsRequest
	if err := decodeStrictly(r.Body, &req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	w.Header().Set("Content-Type", "application/octet-stream")
	out := bufio.NewWriter(w)
	for _, region := range b.AllRegions() {
		var writeErr error
		send := func(p *latencypb.RecordPart) error {
			p.Region = region
			_, writeErr = protodelim.MarshalTo(out, p)
			return writeErr
		}

		if send(&latencypb.RecordPart{}) != nil {
			return // the client has disconnected
		}

		err := b.readMeasurements(r.Context(), region, req.Since, func(m *logpb.Measurements) error {
			return send(&latencypb.RecordPart{Measured: m})
		})
		if err != nil && writeErr == nil {
			_ = send(&latencypb.RecordPart{Missing: err.Error()}) // sets writeErr
		}
		if writeErr != nil {
			return // the client has disconnected
		}
	}

	_ = out.Flush() // the client may have disconnected
}

// readMeasurements reads the measurements of a region since a time, and calls handle for each part.
func (b *Backend) readMeasurements(
	ctx context.Context, region string, since time.Time, handle func(*logpb.Measurements) error,
) error {
	var conn grpc.ClientConnInterface
	if region != b.RegionName {
		var err error
		if conn, err = b.Links.Conn(region); err != nil {
			return err
		}
	}
	return b.Latency.ReadMeasurements(ctx, conn, max(0, since.Unix()/60), handle)
}
