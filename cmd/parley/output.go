package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/internal/util/atomicfile"
)

// unescaped returns the stream behind a command's output, which doesn't escape control characters.
func unescaped(out io.Writer) io.Writer {
	if e, ok := out.(*escape.Writer); ok {
		return e.To
	}
	return out
}

// printf prints a result to standard output.
func printf(cmd *cobra.Command, format string, args ...any) error {
	_, err := fmt.Fprintf(cmd.OutOrStdout(), format, args...)
	return err
}

// notef prints a line to standard error.
func notef(cmd *cobra.Command, format string, args ...any) {
	fmt.Fprintln(cmd.ErrOrStderr(), fmt.Sprintf(format, args...))
}

func warnf(cmd *cobra.Command, format string, args ...any) {
	notef(cmd, "warning: %s", fmt.Sprintf(format, args...))
}

// writeJSON writes a value as indented JSON.
func writeJSON(out io.Writer, value any) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(value)
}

// writeFile creates a file and passes it to write.
func writeFile(name string, write func(io.Writer) error) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}

// writeAtomically is like writeFile, but readers never see a partial file.
func writeAtomically(file string, write func(io.Writer) error) error {
	err := atomicfile.WriteOutput(file, func(f *os.File) error {
		return errors.Join(write(f), f.Chmod(0o644)) // regardless of the umask
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", file, err)
	}
	return nil
}
