package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/grpclog"

	"github.com/parley-chat/parley/internal/server/logqueue"
)

// queuedStream is standard output or error behind a queue.
type queuedStream struct {
	*logqueue.Queue

	file    *os.File
	restore func() // may be nil
}

// queueStdout keeps standard output from blocking. It often shares a pipe or a file with standard error.
func queueStdout(root *cobra.Command) {
	root.SetOut(queuedStream{Queue: logqueue.New(os.Stdout), file: os.Stdout})
}

// queueStderr keeps standard error from blocking the command, and the libraries that have a global logger.
func queueStderr(root *cobra.Command) {
	stream := queuedStream{Queue: logqueue.New(os.Stderr), file: os.Stderr}
	if stderr, err := logqueue.OpenStderr(); err == nil { // a sandbox may have no null device
		stream.Queue, stream.restore = logqueue.New(stderr), stderr.Restore
	}
	stream.SetNotice(func(dropped uint64) []byte { return fmt.Appendf(nil, "log lines dropped: %d\n", dropped) })
	root.SetErr(stream)

	log.SetOutput(stream)       // also gets the lines of slog's default logger
	log.SetFlags(log.LstdFlags) // a dependency of raft-wal has cleared them
	grpclog.SetLoggerV2(grpcLogger(stream))
}

// grpcLogger returns a logger with the severity and verbosity of gRPC's default one.
func grpcLogger(out io.Writer) grpclog.LoggerV2 {
	infos, warnings, errs := io.Discard, io.Discard, io.Discard
	switch strings.ToLower(os.Getenv("GRPC_GO_LOG_SEVERITY_LEVEL")) {
	case "info":
		infos = out
	case "warning":
		warnings = out
	case "error", "":
		errs = out
	}
	verbosity, _ := strconv.Atoi(os.Getenv("GRPC_GO_LOG_VERBOSITY_LEVEL")) // 0 unless it is set
	return grpclog.NewLoggerV2WithVerbosity(infos, warnings, errs, verbosity)
}

// streamOf returns the stream behind a command's output. It is zero if the output has no queue.
func streamOf(out io.Writer) queuedStream {
	stream, _ := unescaped(out).(queuedStream)
	return stream
}

// flushOutput must be called before the process exits or is replaced. It returns even if nobody reads the output.
func flushOutput(cmd *cobra.Command) {
	stdout, stderr := streamOf(cmd.OutOrStdout()), streamOf(cmd.ErrOrStderr())
	var flushing sync.WaitGroup
	for _, queue := range []*logqueue.Queue{stdout.Queue, stderr.Queue} {
		if queue != nil {
			flushing.Go(queue.Flush)
		}
	}
	flushing.Wait()
}

// handOverOutput prepares the output for a process that replaces this one. An exit must not restore a blocked standard
// error, because a panic's stack trace may follow.
func handOverOutput(cmd *cobra.Command) {
	flushOutput(cmd)
	if stderr := streamOf(cmd.ErrOrStderr()); stderr.restore != nil {
		stderr.restore()
	}
}
