package main

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := serve(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// serve answers each commitLog with its state, until the input ends.
func serve(in io.Reader, out io.Writer) error {
	requests, responses := gob.NewDecoder(in), gob.NewEncoder(out)
	for {
		var log commitLog
		err := requests.Decode(&log)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		keys, err := apply(log)
		if err != nil {
			return fmt.Errorf("log of %s: %w", log.Test, err)
		}
		if err := responses.Encode(keys); err != nil {
			return err
		}
	}
}
