package drill

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
)

// lookUpTools returns an error if one of these system tools is not installed.
func lookUpTools(names ...string) error {
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			return fmt.Errorf("requires %s in PATH", name)
		}
	}
	return nil
}

// runTool runs a system tool. Its output becomes part of the error.
func runTool(ctx context.Context, name string, args ...string) error {
	//nolint:gosec // the drill chooses the tool and its arguments
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, bytes.TrimSpace(out))
	}
	return nil
}
