package adminserver

import (
	"bufio"
	"context"
	"net/http"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var measurementsRoute = route{admin.MeasurementsPath, readAccess, operatorsOnly, (*Backend).measurements}

// measurements queries the regions one at a time, so that their measurements do not have to fit in memory.
func (b *Backend) measurements(w http.ResponseWriter, r *http.Request) {
	var req admin.MeasurementsRequest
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
