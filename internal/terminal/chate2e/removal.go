package chate2e

import (
	"context"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
)

// A confirmation may come from another process, so it carries a fingerprint of the list that was shown. The command
// plans again, and signs that plan only if its list is the same.

// cutConfirmation splits the words of a command into its arguments and the fingerprint that they end with, if any.
func cutConfirmation(words []string) (args []string, shown string) {
	if n := len(words) - 2; n >= 0 && words[n+1] == confirmed && len(words[n]) == len(fingerprint("")) {
		return words[:n], words[n]
	}
	return words, ""
}

// KeepLink is the word with which a removal keeps the invite links that its users joined with.
const KeepLink = "--keep-link"

// CutKeepLink returns the words of a command without KeepLink, and reports whether it was among them.
func CutKeepLink(words []string) (rest []string, isFound bool) {
	rest = slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == KeepLink })
	return rest, len(rest) < len(words)
}

func (c *call) remove(ctx context.Context) (Result, error) {
	args, keepsLinks := CutKeepLink(c.args)
	args, shown := cutConfirmation(args)
	users, err := c.roomUsers(args)
	if err != nil {
		return Result{}, err
	}
	names := strings.Join(users, ", ")
	question := Result{Title: "Remove " + names + "?", Confirm: append([]string{"remove"}, users...)}
	if keepsLinks {
		question.Confirm = append(question.Confirm, KeepLink)
	}
	return c.takeOut(ctx, users, shown, question, "Removed "+names+".")
}

func (c *call) leave(ctx context.Context) (Result, error) {
	const done = "You left the conversation."
	if c.conv.IsEncryptedDirect() {
		return Result{Title: done}, c.d.Leave(ctx, c.conv)
	}
	welcome, err := c.client.Connected(ctx)
	if err != nil {
		return Result{}, err
	}
	_, shown := cutConfirmation(c.args)
	question := Result{Title: "Leave this room?", Confirm: []string{"leave"}}
	return c.takeOut(ctx, []string{welcome.User}, shown, question, done)
}

// takeOut removes users from the room. If that vouches for other members or removes them, it completes a question
// instead, unless shown is the fingerprint of exactly those, or a script gives none.
func (c *call) takeOut(
	ctx context.Context, users []string, shown string, question Result, done string,
) (Result, error) {
	var plans []*e2e.Removal
	for _, user := range users {
		plan, err := c.d.PlanRemoval(ctx, c.conv, user)
		if err != nil {
			return Result{}, err
		}
		plan.KeepInvitations = slices.Contains(c.args, KeepLink)
		plans = append(plans, plan)
	}

	effects := sideEffects(plans, users)
	list := fingerprint(c.conv.String() + strings.Join(effects, "\n"))
	mustAsk := shown != "" || (effects != nil && !c.cfg.IsScript)
	if mustAsk && shown != list {
		question.Lines = effects
		if effects == nil {
			question.Lines = []string{"Nobody else is in the room through " + strings.Join(users, ", ") + "."}
		}
		question.Confirm, question.IsUnfinished = append(question.Confirm, list, confirmed), true
		return question, nil
	}

	for _, plan := range plans {
		if err := plan.Remove(ctx); err != nil {
			return Result{}, err
		}
	}

	if shown != "" {
		return Result{Title: done}, nil
	}
	return Result{Title: done, Warnings: effects}, nil
}

// sideEffects returns the lines that say who else stays or goes when some users are removed.
func sideEffects(plans []*e2e.Removal, users []string) []string {
	var stays, goes []e2e.Member
	for _, plan := range plans {
		stays, goes = append(stays, plan.Stays...), append(goes, plan.Goes...)
	}

	section := func(members []e2e.Member, heading string) (lines []string) {
		for _, x := range members {
			if !slices.Contains(users, x.User) {
				lines = append(lines, addedBy(x))
			}
		}
		if lines == nil {
			return nil
		}

		slices.Sort(lines)
		return append([]string{heading}, slices.Compact(lines)...)
	}

	return append(
		section(stays, "These members are in the room through "+strings.Join(users, ", ")+
			", and will still read new messages. Remove any whom you don't expect."),
		section(goes, "These members also lose access until someone admits them again.")...)
}

func (c *call) revoke(ctx context.Context) (Result, error) {
	devices, err := c.d.Devices(ctx)
	if err != nil {
		return Result{}, err
	}

	// The handle is short enough to type. The confirmation has the whole fingerprint.
	i := slices.IndexFunc(devices, func(x e2e.DeviceInfo) bool {
		return c.args[0] == fingerprint(x.ID) || strings.EqualFold(c.args[0], handle(x))
	})
	if i < 0 {
		return Result{}, userError("You have no device with that ID. " + c.use("list them", "devices"))
	}

	x := devices[i]
	plan, err := c.d.PlanRevocation(ctx, x.ID)
	if err != nil {
		return Result{}, err
	}

	r := revokeQuestion(x, plan.Stays)
	done := Result{Title: "Removed " + deviceName(x) + "."}
	isUnseen := slices.Equal(c.args, []string{fingerprint(x.ID), confirmed}) // it confirms no list
	switch {
	case slices.Equal(c.args, r.Confirm[1:]), isUnseen && len(plan.Stays) == 0:
	case isUnseen && c.cfg.IsScript:
		done.Warnings = stayingDevices(plan.Stays)
	default:
		r.IsUnfinished = isUnseen
		return r, nil
	}
	return done, plan.Revoke(ctx)
}

// stayingDevices lists the devices that stay approved although the one that approved them is removed.
func stayingDevices(stays []e2e.DeviceInfo) []string {
	lines := []string{
		"These devices were approved through it, and stay approved. Remove any that you don't recognize too.",
	}
	for _, x := range stays {
		lines = append(lines, handle(x)+" · "+deviceName(x))
	}
	return lines
}

// revokeQuestion asks whether to remove a device. The confirmation holds only while the same devices would stay.
func revokeQuestion(x e2e.DeviceInfo, stays []e2e.DeviceInfo) Result {
	r := Result{Title: "Remove " + deviceName(x) + "?", Lines: []string{
		"It can't read new encrypted messages, but keeps those that it could read before. This doesn't sign it out.",
	}}
	if len(stays) > 0 {
		r.Lines = slices.Concat(r.Lines, []string{""}, stayingDevices(stays))
	}
	var ids []string
	for _, other := range stays {
		ids = append(ids, other.ID)
	}
	slices.Sort(ids)
	r.Confirm = []string{"revoke", fingerprint(x.ID), fingerprint(strings.Join(ids, " ")), confirmed}
	return r
}
