package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
)

const skipFlag = "-test.skip="

// spread runs a test binary once for each core, and gives each process a part of the tests. A single process can't use
// several cores for tests in virtual time: see clocktest.Bubble.
func spread(out io.Writer, binary string, args []string) error {
	var listed strings.Builder
	list := command(binary, "-test.list=.")
	list.Stdout = &listed
	if err := list.Run(); err != nil {
		return fmt.Errorf("list the tests: %w", err)
	}

	var mu sync.Mutex // guards out
	write := func(text string) {
		mu.Lock()
		defer mu.Unlock()
		_, _ = io.WriteString(out, text) // the exit code still has the result
	}

	parts := divide(strings.Fields(listed.String()), runtime.GOMAXPROCS(0), args)
	errs := make([]error, len(parts))
	var running sync.WaitGroup
	for i, part := range parts {
		running.Go(func() { errs[i] = runPart(command(binary, part...), write) })
	}
	running.Wait()
	return errors.Join(errs...)
}

// runPart runs a test binary, and writes its output one test at a time. Each piece then begins with the name of its
// test, so that go test -json isn't misled by the pieces of other parts.
func runPart(cmd *exec.Cmd, write func(string)) error {
	output, writer := io.Pipe()
	cmd.Stdout, cmd.Stderr = writer, writer
	go func() { writer.CloseWithError(cmd.Run()) }()

	var piece strings.Builder
	for lines := bufio.NewReader(output); ; {
		line, err := lines.ReadString('\n')
		if strings.HasPrefix(strings.TrimPrefix(line, "\x16"), "=== RUN ") { // go test -json asks for that marker
			write(piece.String())
			piece.Reset()
		}
		piece.WriteString(line)
		if err == nil {
			continue
		}

		write(piece.String())
		if err == io.EOF {
			return nil
		}
		return err
	}
}

// divide deals tests out to at most n parts, and returns the arguments with which a test binary runs each part. A part
// skips the tests of the others, so that -test.run keeps its meaning.
func divide(tests []string, n int, args []string) (parts [][]string) {
	var skipped string
	for _, arg := range args {
		if pattern, ok := strings.CutPrefix(arg, skipFlag); ok {
			skipped = pattern
		}
	}

	n = max(1, min(n, len(tests)))
	for part := range n {
		var others []string
		for i, test := range tests {
			if i%n != part {
				others = append(others, test)
			}
		}

		pattern := "^(" + strings.Join(others, "|") + ")$"
		if skipped != "" {
			pattern += "|" + skipped
		}
		parts = append(parts, append(slices.Clone(args), skipFlag+pattern))
	}
	return parts
}
