package drill

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
)

// diskBytes is the size of a region's disk. Its image is sparse.
const diskBytes = 16 << 30

// loopDevices returns an error if the regions cannot have disks of their own.
func loopDevices(Config) error {
	if _, err := os.Stat("/dev/loop-control"); err != nil {
		return fmt.Errorf("requires loop devices: %w", err)
	}
	return lookUpTools("mkfs.ext4", "mount", "umount")
}

// createDisk puts the region's folder on a file system of its own, which can lose power.
func (r *region) createDisk(ctx context.Context) error {
	image, err := os.Create(r.image())
	if err != nil {
		return err
	}
	if err := errors.Join(image.Truncate(diskBytes), image.Close()); err != nil {
		return err
	}
	if err := runTool(ctx, "mkfs.ext4", "-q", r.image()); err != nil {
		return err
	}
	return r.mount(ctx)
}

func (r *region) image() string { return r.dir + ".img" }

func (r *region) mount(ctx context.Context) error {
	err := runTool(ctx, "mount", "-o", "loop", r.image(), r.dir)
	r.isMounted = err == nil
	return err
}

func (r *region) unmount(ctx context.Context) error {
	if !r.isMounted {
		return nil
	}
	r.isMounted = false
	return runTool(context.WithoutCancel(ctx), "umount", r.dir)
}

// losePower stops all nodes of a region at once. They lose what they have not synced, in their logs and in the region's
// file storage, and their connections go silent instead of being reset.
func losePower(ctx context.Context, w *world, r *region) error {
	if err := startDropping(ctx, 100, packetsOf(r.nodes)); err != nil {
		return err
	}
	for _, n := range r.nodes {
		n.signal(syscall.SIGSTOP) // so that none reacts to the failing disk
	}

	if err := shutDownFileSystem(r.dir); err != nil {
		return fmt.Errorf("shut down the disk: %w", err)
	}

	return killAndRestart(ctx, w.outage, r.nodes, func() error {
		if err := r.unmount(ctx); err != nil {
			return err
		}
		return errors.Join(r.mount(ctx), stopDropping(ctx))
	})
}
