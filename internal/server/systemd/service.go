package systemd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"syscall"

	"github.com/coreos/go-systemd/v22/daemon"
)

// NotifyStarted lets systemctl start return, and sets the line that systemctl status shows. It may be called again.
func NotifyStarted(log *slog.Logger, status string) {
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady+"\nSTATUS="+status); err != nil {
		log.Warn("cannot notify systemd", "err", err)
	}
}

// ExplainReadOnly adds the remedy to an error from writing to a directory, if the service's sandbox may be the cause.
func ExplainReadOnly(err error, dir string) error {
	if !errors.Is(err, syscall.EROFS) || os.Getenv("INVOCATION_ID") == "" {
		return err
	}
	return fmt.Errorf("%w: add ReadWritePaths=-%s with systemctl edit parley, and restart the node", err, dir)
}
