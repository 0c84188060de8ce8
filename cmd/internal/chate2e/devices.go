package chate2e

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/cmd/internal/escape"
	"github.com/parley-chat/parley/edge/client/e2e"
)

// confirmed is the last word of a command to which the user has agreed.
const confirmed = "confirm"

func (c *call) status(ctx context.Context) (Result, error) {
	status, err := c.d.Status(ctx)
	r := Result{Title: "End-to-end encryption"}
	switch status.State {
	case e2e.NotSetUp:
		r.Lines = []string{c.deviceWarning(status.State)}
	case e2e.Ready:
		r.Lines = []string{
			"This device can read and send encrypted messages.",
			c.use("write to someone", "dm", "USER"),
			c.use("create a room", "room", "NAME", "[USER...]"),
			c.use("see your devices", "devices"),
		}
	case e2e.Waiting:
		r.Lines = []string{
			"This device is waiting for approval. Its verification code is:", "", status.VerificationCode, "",
			"Enter or compare the code on one of your approved devices.",
			c.use("do that in a terminal", "approve", "CODE"),
			c.use("use your recovery code instead", "recover"),
		}
	case e2e.Unapproved, e2e.Revoked:
		r.Lines = []string{
			"This device isn't approved for encrypted conversations.",
			c.use("approve it from another device", "request"),
			c.use("approve it with your recovery code", "recover"),
			c.use("start over if you have neither", "reset"),
		}
	}
	return r, err
}

func (c *call) setUp(ctx context.Context) (Result, error) { return recoveryCode(c.d.SetUp(ctx)) }

func (c *call) reset(ctx context.Context) (Result, error) {
	if slices.Equal(c.args, []string{confirmed}) {
		return recoveryCode(c.d.Reset(ctx))
	}
	return Result{
		Title: "Reset your encryption keys?",
		Lines: []string{
			"You permanently lose the encrypted messages that this device can't read now.",
			"Your recovery code stops working, and your other devices need approval again.",
			"Other people are warned that your key has changed, and must admit you to their rooms again.",
		},
		Confirm: []string{"reset", confirmed},
	}, nil
}

func recoveryCode(code string, err error) (Result, error) {
	return Result{
		Title: "Save your recovery code",
		Lines: []string{
			"", code, "",
			"Keep it somewhere safe, such as a password manager. It won't be shown again.",
			"If you lose your devices, it's the only way to read your encrypted messages.",
		},
		HasSecret: true,
	}, err
}

func (c *call) request(ctx context.Context) (Result, error) {
	if _, err := c.d.RequestApproval(ctx); err != nil {
		return Result{}, err
	}
	return c.status(ctx)
}

func (c *call) approve(ctx context.Context) (Result, error) {
	return Result{Title: "Device approved."}, c.d.Approve(ctx, strings.Join(c.args, " "))
}

func (c *call) restore(ctx context.Context) (Result, error) {
	return Result{Title: "This device is approved."}, c.d.Recover(ctx, strings.Join(c.args, " "))
}

// deviceName quotes a device's name, so that it can't pass for the text around it.
func deviceName(x e2e.DeviceInfo) string {
	return fmt.Sprintf("%q", escape.Line(cmp.Or(x.Name, "Unnamed device")))
}

// handle returns what a device is called in commands. It isn't the verification code, which the user must get from
// the device's own screen.
func handle(x e2e.DeviceInfo) string { return fingerprint(x.ID)[:8] }

func (c *call) devices(ctx context.Context) (Result, error) {
	status, err := c.d.Status(ctx)
	if err != nil || status.State == e2e.NotSetUp {
		return Result{Title: c.deviceWarning(status.State)}, err
	}
	devices, err := c.d.Devices(ctx)
	states := map[e2e.State]string{e2e.Ready: "approved", e2e.Waiting: "waiting for approval", e2e.Revoked: "removed"}
	r := Result{Title: "Your devices"}
	for _, x := range devices {
		parts := []string{handle(x), deviceName(x), cmp.Or(states[x.State], "not approved")}
		if !x.Added.IsZero() {
			parts = append(parts, "added "+x.Added.Format("January 2, 2006"))
		}
		if x.ID == status.ID {
			parts = append(parts, "this device")
		}
		r.Lines = append(r.Lines, strings.Join(parts, " · "))
	}
	r.Lines = append(r.Lines, "", c.use("remove one by the ID before its name", "revoke", "DEVICE"))
	return r, err
}

func (c *call) revoke(ctx context.Context) (Result, error) {
	devices, err := c.d.Devices(ctx)
	if err != nil {
		return Result{}, err
	}
	// The handle is short enough to type. The confirmation has the whole fingerprint.
	for _, x := range devices {
		switch {
		case x.State == e2e.Revoked:
		case slices.Equal(c.args, []string{fingerprint(x.ID), confirmed}):
			return Result{Title: "Removed " + deviceName(x) + "."}, c.d.Revoke(ctx, x.ID)
		case strings.EqualFold(c.args[0], handle(x)):
			return Result{
				Title: "Remove " + deviceName(x) + "?",
				Lines: []string{
					"It can't read new encrypted messages, but keeps those that it could read before.",
					"It stays signed in, and devices that it has approved stay approved.",
				},
				Confirm: []string{"revoke", fingerprint(x.ID), confirmed},
			}, nil
		}
	}
	return Result{}, userError("You have no device with that ID. " + c.use("list them", "devices"))
}
