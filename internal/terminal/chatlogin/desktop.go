package chatlogin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"

	"github.com/charmbracelet/x/term"
)

// Browse opens a link in the default browser. It fails over SSH and without a display, where the user wouldn't see it.
func Browse(link string) error {
	command := []string{"xdg-open"}
	switch {
	case os.Getenv("SSH_CONNECTION") != "":
		return errors.New("the browser is on another machine")
	case runtime.GOOS == "darwin":
		command = []string{"open"}
	case runtime.GOOS == "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	case os.Getenv("DISPLAY") == "" && os.Getenv("WAYLAND_DISPLAY") == "":
		return errors.New("there is no display")
	}

	//nolint:gosec,noctx // the link is an http or https URL, and the browser outlives the sign-in
	opener := exec.Command(command[0], append(command[1:], link)...)
	if err := opener.Start(); err != nil {
		return err
	}
	go func() { _ = opener.Wait() }() // xdg-open may run for as long as the browser
	return nil
}

// AskIn returns a Config.Ask that reads a line from a terminal without showing it.
func AskIn(terminal *os.File, out io.Writer) func(context.Context, string) (string, error) {
	return func(ctx context.Context, prompt string) (string, error) {
		state, err := term.GetState(terminal.Fd())
		if err != nil {
			return "", err
		}

		_, _ = fmt.Fprint(out, prompt) // the terminal may be gone
		defer fmt.Fprintln(out)

		var line []byte
		read := make(chan error, 1)
		go func() { // after Ctrl-C, this ends with the process
			var err error
			line, err = term.ReadPassword(terminal.Fd())
			read <- err
		}()

		select {
		case err := <-read:
			return string(line), err
		case <-ctx.Done():
			return "", errors.Join(context.Cause(ctx), term.Restore(terminal.Fd(), state))
		}
	}
}
