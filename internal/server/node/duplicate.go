package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog"
)

// duplicateFile is a file in data_dir that keeps a node from starting. A node creates it when it finds its name in use,
// because a restart by systemd could otherwise take that name, with older data, while the original is restarting. It
// contains the original's gossip address.
const duplicateFile = "duplicate"

// errDuplicate means that another process has, or had, this node's name.
var errDuplicate = errors.New("duplicate node")

// checkNotDuplicate returns an error if duplicateFile exists.
func checkNotDuplicate(c *config.Config) error {
	original, err := os.ReadFile(filepath.Join(c.DataDir, duplicateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	return duplicateError(c, strings.TrimSpace(string(original)))
}

func duplicateError(c *config.Config, original string) error {
	return fmt.Errorf("%w: another node named %s was running at %s, so this one won't start. "+
		"If this is a copy, give it its own name and empty %s. "+
		"If this is the original, stop the other node for good and delete %s",
		errDuplicate, c.Node, original, c.DataDir, filepath.Join(c.DataDir, duplicateFile))
}

// claimName returns an error if another process has this node's name. If it finds one later, it calls stop.
func (n *Node) claimName(ctx context.Context, stop context.CancelCauseFunc) error {
	if err := n.members.ClaimName(ctx); err != nil {
		return err
	}

	if _, isLost := n.members.Loss(); isLost {
		if err := commitlog.CheckUnused(n.cfg.DataDir); err != nil {
			return err // the original's own directory must not get a duplicateFile
		}
		return n.markDuplicate()
	}

	n.background.run(func(ctx context.Context) {
		select {
		case <-n.members.NameLost():
			stop(n.markDuplicate())
		case <-ctx.Done():
		}
	})
	return nil
}

// markDuplicate creates duplicateFile, and returns the error with which the node exits.
func (n *Node) markDuplicate() error {
	loss, _ := n.members.Loss()
	err := writeDurably(filepath.Join(n.cfg.DataDir, duplicateFile), loss.Original+"\n")
	return errors.Join(duplicateError(n.cfg, loss.Original), err)
}

// writeDurably writes a marker file, and syncs it and its directory. It writes in place, so that the marker exists
// even if the disk has no room for its text.
func writeDurably(name, text string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return err
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(name))
}
