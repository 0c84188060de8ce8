package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/tools/bench"
)

// payload is the size of each text in bytes.
const payload = 256

// load is a workload of parley bench with its flags.
type load struct {
	workload    string
	connections int
	members     int     // of a room; 0 if no messages are sent
	rate        float64 // messages or, without them, new connections a second
	duration    time.Duration
}

func (l load) String() string { return fmt.Sprintf("%s %v/s", l.workload, l.rate) }

// figures are the results of one system under one load, as in the JSON of parley bench.
type figures struct {
	bench.Result
	Server struct {
		CPUSeconds        float64 `json:"cpu_seconds"`
		ResidentBytes     int     `json:"resident_bytes"`
		ProportionalBytes int     `json:"proportional_bytes"`
	} `json:"server"`
}

// cpuMicros returns the processor time for each delivery or, without messages, for each connection.
func (f *figures) cpuMicros() float64 { return f.Server.CPUSeconds * 1e6 / float64(f.Latency.Count) }

func (f *figures) String() string {
	if f == nil {
		return "failed"
	}
	return fmt.Sprintf("%.2f ms, %.2f ms, %.1f µs", f.Latency.P50, f.Latency.P99, f.cpuMicros())
}

// parleySystem is Parley. Its own command, parley bench, starts the nodes and applies the load.
type parleySystem struct {
	program string
	nodes   int
	search  bool // the nodes index each message, as they do by default; no peer does
}

func (p parleySystem) run(ctx context.Context, l load) (*figures, error) {
	args := []string{
		"bench", l.workload, "--json", "-", "--nodes", strconv.Itoa(p.nodes),
		"--search=" + strconv.FormatBool(p.search),
		"--connections", strconv.Itoa(l.connections), "--rate", fmt.Sprint(l.rate), "--duration", l.duration.String(),
	}
	if l.members > 0 {
		args = append(args, "--members", strconv.Itoa(l.members), "--payload", strconv.Itoa(payload))
	}

	out, err := exec.CommandContext(ctx, p.program, args...).Output() //nolint:gosec // the user names it
	if ended := (*exec.ExitError)(nil); errors.As(err, &ended) {
		return nil, fmt.Errorf("%w: %s", err, ended.Stderr)
	}
	if err != nil {
		return nil, err
	}

	var f figures
	if err := json.Unmarshal(out, &f); err != nil {
		return nil, err
	}
	return &f, nil
}

// measure runs the load on a service whose servers are processes of this machine.
func measure(ctx context.Context, l load, service bench.Service, s *servers) (*figures, error) {
	var (
		before, after       usage
		beforeErr, afterErr error
		result              *bench.Result
		err                 error
	)
	began := func() { before, beforeErr = s.usage() }
	measured := func() { after, afterErr = s.usage() }

	if l.members > 0 {
		rooms := &bench.Rooms{
			Connections: l.connections,
			Members:     l.members,
			Rate:        l.rate,
			Duration:    l.duration,
			Payload:     payload,
			Began:       began,
			Measured:    measured,
		}
		result, err = rooms.Run(ctx, service)
	} else {
		began()
		result, err = (&bench.Connections{
			Connections: l.connections,
			Rate:        l.rate,
			Hold:        l.duration,
			Measured:    measured,
		}).Run(ctx, service)
	}
	if err := errors.Join(err, beforeErr, afterErr); err != nil {
		return nil, err
	}

	f := &figures{Result: *result}
	f.Server.CPUSeconds = (after.cpu - before.cpu).Seconds()
	f.Server.ResidentBytes = after.resident
	f.Server.ProportionalBytes = after.proportional
	return f, nil
}
