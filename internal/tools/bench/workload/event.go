package workload

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

// The size of the room that an event must not disturb, and its messages per second.
const quietMembers, quietRate = "10", "20"

// event holds an event next to a quiet room.
func (r *run) event(ctx context.Context) (*bench.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var waitForQuiet func() (*bench.Result, error)
	load := &bench.Event{
		Guests:   r.Connections,
		Rate:     r.Rate,
		Duration: r.Duration,
		Payload:  r.Payload,
		Progress: r.progress,
		Measured: r.servers.measure,
		Began: func() (err error) {
			waitForQuiet, err = r.startQuietRoom(ctx)
			r.servers.begin()
			return err
		},
	}

	result, err := load.Run(ctx, r.service)
	if err != nil {
		cancel()
		if waitForQuiet != nil {
			_, _ = waitForQuiet() // only so that its process has ended
		}
		return nil, err
	}

	quiet, err := waitForQuiet()
	if err != nil {
		return nil, err
	}
	result.Event.Quiet = quiet.Latency
	return result, nil
}

// startQuietRoom starts the rooms workload with one room on the first node, and returns after its first second. It is a
// process of its own: in this one its clients would wait behind thousands of others, and that would count as the
// service's latency.
func (r *run) startQuietRoom(ctx context.Context) (wait func() (*bench.Result, error), err error) {
	binary, err := os.Executable()
	if err != nil {
		return nil, err
	}

	p := localnode.Command(ctx, binary, "bench", "rooms", "--json", "-",
		"--url", r.URLs[0], "--secret-file", r.SecretFile,
		"--connections", quietMembers, "--members", quietMembers,
		"--rate", quietRate, "--duration", r.Duration.String())
	var report bytes.Buffer
	p.Stdout = &report
	stderr, err := p.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := p.Start(); err != nil {
		return nil, err
	}

	progress := bufio.NewReader(stderr)
	first, _ := progress.ReadString('\n') // if the process has failed, wait reports that
	output := make(chan string, 1)
	go func() { // ends with the process
		rest, _ := io.ReadAll(progress)
		output <- strings.TrimSpace(first + string(rest))
	}()

	return func() (*bench.Result, error) {
		lines := <-output
		if err := p.Wait(); err != nil {
			return nil, fmt.Errorf("quiet room: %w: %s", err, lines[strings.LastIndexByte(lines, '\n')+1:])
		}
		result := &bench.Result{}
		return result, json.Unmarshal(report.Bytes(), result)
	}, nil
}
