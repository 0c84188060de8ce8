package chate2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/internal/text/escape"
)

// confirmed is the last word of a command to which the user has agreed.
const confirmed = "confirm"

const betaNotice = "End-to-end encryption is in beta, and hasn't had an independent audit."

func (c *call) status(ctx context.Context) (Result, error) {
	status, err := c.d.Status(ctx)
	if status.KeyChanged {
		return c.askAboutReset(ctx)
	}

	r := Result{Title: "End-to-end encryption (beta)"}
	switch status.State {
	case e2e.NotSetUp:
		r.Lines = []string{c.deviceWarning(status)}
	case e2e.Ready:
		me, err := c.me(ctx)
		if err != nil {
			return Result{}, err
		}
		r.Lines = []string{
			"This device can read and send encrypted messages. Your key's fingerprint is:", "", me.Fingerprint, "",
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

	r.Lines = append(r.Lines, "", betaNotice)
	return r, err
}

// me returns the user's own key.
func (c *call) me(ctx context.Context) (e2e.Person, error) {
	welcome, err := c.client.Connected(ctx)
	if err != nil {
		return e2e.Person{}, err
	}
	return c.d.Person(ctx, welcome.User)
}

// askAboutReset asks whether the user's new key is really theirs. It leaves the answer to a command that they type,
// because agreeing gives that key their history.
func (c *call) askAboutReset(ctx context.Context) (Result, error) {
	me, err := c.me(ctx)
	return Result{Title: "Did you reset your keys?", Lines: []string{
		"Your encryption keys were replaced on another device. This device sends nothing until you answer.",
		"",
		"Yes: " + c.use("compare fingerprints", "verify", me.User) + " " +
			c.use("enter your new recovery code instead", "recover"),
		"",
		"That wasn't me: Someone else is using your account. In the web client, select Secure account under " +
			"Manage sign-in or, with single sign-on or a token, Sign out everywhere. Then sign in here again. " +
			"Don't use --sign-out, which deletes your keys. " +
			c.use("take your account back and keep your messages", "reset"),
	}}, err
}

func (c *call) setUp(ctx context.Context) (Result, error) { return recoveryCode(c.d.SetUp(ctx)) }

func (c *call) reset(ctx context.Context) (Result, error) {
	if slices.Equal(c.args, []string{confirmed}) {
		return recoveryCode(c.d.Reset(ctx))
	}
	return Result{
		Title: "Reset your encryption keys?",
		Lines: []string{
			"You keep the encrypted messages that this device can read now. Others need your old recovery code.",
			"You get a new recovery code, and your other devices need approval again.",
			"Other people are warned that your key has changed, and must admit you again to the rooms that you share.",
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
			betaNotice,
		},
		HasSecret: true,
	}, err
}

func (c *call) request(ctx context.Context) (Result, error) {
	// If the user's key has changed, the status asks about that.
	if _, err := c.d.RequestApproval(ctx); err != nil && !errors.Is(err, &e2e.Error{Code: e2e.CodeKeyChanged}) {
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
		return Result{Title: c.deviceWarning(status)}, err
	}

	devices, err := c.d.Devices(ctx)
	states := map[e2e.State]string{e2e.Ready: "approved", e2e.Waiting: "waiting for approval", e2e.Revoked: "removed"}
	r := Result{Title: "Your devices"}
	for _, x := range devices {
		if x.SignedOut {
			continue
		}

		parts := []string{handle(x), deviceName(x), cmp.Or(states[x.State], "not approved")}
		if !x.Added.IsZero() {
			parts = append(parts, "added "+x.Added.Format("January 2, 2006"))
		}
		if x.ID == status.ID {
			parts = append(parts, "this device")
		}
		if x.ApprovedBy != "" {
			parts = append(parts, "approved by "+handle(e2e.DeviceInfo{ID: x.ApprovedBy}))
		}
		r.Lines = append(r.Lines, strings.Join(parts, " · "))
	}

	r.Lines = append(r.Lines, signedOutLines(devices)...)
	r.Lines = append(r.Lines, "", c.use("remove one by the ID before its name", "revoke", "DEVICE"))
	return r, err
}

// signedOutLines lists the devices that have signed out, with one line for all that have the same name.
func signedOutLines(devices []e2e.DeviceInfo) (lines []string) {
	handles := make(map[string][]string)
	for _, x := range devices {
		if x.SignedOut {
			handles[deviceName(x)] = append(handles[deviceName(x)], handle(x))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(handles)) {
		lines = append(lines, strings.Join(handles[name], " ")+" · "+name+" · signed out")
	}
	return lines
}
