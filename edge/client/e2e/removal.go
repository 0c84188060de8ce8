package e2e

import (
	"context"
	"errors"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Remove removes a user from a room, if the server lets this user do that. They get no later message.
//
// The members whom they have added stay if the latest result of Members had them, under the key that this device had
// accepted. Without such a result, the list is fetched first. The others become pending.
func (d *Device) Remove(ctx context.Context, conv event.Conv, user string) error {
	if user == d.user {
		return d.Leave(ctx, conv)
	}
	return d.expel(ctx, conv, user, func() error { return d.server.Remove(ctx, conv, user) })
}

// Ban is Remove, and also keeps the user from returning.
func (d *Device) Ban(ctx context.Context, conv event.Conv, user string) error {
	return d.expel(ctx, conv, user, func() error { return d.server.Ban(ctx, conv, user) })
}

// expel signs the removal of a user once the server has agreed to it. The request tells the server what is coming, so
// nothing that appears afterward is kept.
func (d *Device) expel(ctx context.Context, conv event.Conv, user string, request func() error) error {
	seen, err := d.membersShown(ctx, conv)
	if err != nil {
		return err
	}
	if err := request(); err != nil {
		return err
	}
	return d.signRemoval(ctx, conv, user, seen)
}

// Leave leaves a room, or closes a direct conversation.
func (d *Device) Leave(ctx context.Context, conv event.Conv) error {
	seen, err := d.membersShown(ctx, conv)
	if err != nil {
		return err
	}
	if err := d.signRemoval(ctx, conv, d.user, seen); err != nil {
		return err
	}
	return d.server.Remove(ctx, conv, d.user)
}

// membersShown returns what Members last returned for a room, or else what it would return now.
func (d *Device) membersShown(ctx context.Context, conv event.Conv) (shown, error) {
	d.mu.Lock()
	seen, ok := d.shownMembers[conv]
	d.mu.Unlock()
	if ok || conv.IsEncryptedDirect() {
		return seen, nil
	}
	v, listed, err := d.survey(ctx, conv)
	switch {
	case errors.Is(err, &wire.Error{Code: wire.CodeNotFound}): // this user isn't in the room
		return shown{}, nil
	case err != nil:
		return shown{}, err
	}
	return v.show(listed), nil
}

// noteAdmission counts an addition that the user has asked for as shown.
func (d *Device) noteAdmission(conv event.Conv, add *record) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if seen, ok := d.shownMembers[conv]; ok {
		seen.additions = append(slices.Clip(seen.additions), add)
		seen.admitted = slices.Concat(seen.admitted, add.Members)
		d.shownMembers[conv] = seen
	}
}

// signRemoval publishes the removal of a user, even if they have signed it themselves. If this device can't sign it,
// the next member to send does.
func (d *Device) signRemoval(ctx context.Context, conv event.Conv, user string, seen shown) error {
	v, err := d.load(ctx, always, conv)
	if err != nil {
		return err
	}
	s, err := d.heal(ctx, v.accounts[d.user])
	// A former member's removal counts too, and the user to remove may have removed this one first.
	if err != nil || s.state() != Ready || v.room == nil || !v.room.ever[s.principal] {
		return err
	}
	return d.signRemovals(ctx, v, s.signer, seen, func(p principal) bool { return p.User == user })
}

// signRemovals publishes the removal of the present and former members of a room for whom isGone is true.
func (d *Device) signRemovals(ctx context.Context, v *view, by signer, seen shown, isGone func(principal) bool) error {
	if v.room == nil {
		return nil
	}
	var gone []principal
	for p := range v.room.ever {
		if isGone(p) {
			gone = append(gone, p)
		}
	}
	var removals []*record
	for _, fields := range v.room.removalsOf(v.conv.String(), gone, seen) {
		fields.Nonce = encode(randomBytes(16)) // or an addition could predict the ID, and name it in After
		removals = append(removals, by.record(typeRemove, d.ts(), fields))
	}
	return d.publish(ctx, removals...)
}
