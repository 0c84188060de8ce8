package e2e

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Removal is a plan to take a user out of a room. Show Stays and Goes, and call Remove or Ban once the user has
// confirmed them. Nothing that has happened since the plan was made lets anyone else stay.
type Removal struct {
	// Stays are those who are members through the user, and remain members.
	Stays []Member
	// Goes are the listed members who must be admitted again: this device doubts them, hasn't accepted their key, or
	// has only the user's word for them.
	Goes []Member
	// KeepInvitations, if the caller sets it, keeps the invitations by which the user has joined. They are revoked
	// otherwise.
	KeepInvitations bool

	device   *Device
	conv     event.Conv
	user     string
	seen     shown
	removals []record // unsigned
}

// PlanRemoval prepares the removal of a user from a room, and changes nothing.
func (d *Device) PlanRemoval(ctx context.Context, conv event.Conv, user string) (*Removal, error) {
	v, err := d.survey(ctx, conv)
	if err != nil {
		return nil, err
	}

	plan, stays := d.planRemoval(conv, user, v.show())
	for _, p := range stays {
		plan.Stays = append(plan.Stays, v.describe(p.User))
	}
	if len(plan.removals) == 0 {
		return plan, nil
	}

	after := v.with(v.room.drafts(plan.removals)...)
	isOut := func(p principal) bool {
		return (v.isMember(p) && !after.isMember(p)) || (v.isSure(p) && !after.isSure(p))
	}
	for _, other := range v.listed {
		if other != user && slices.ContainsFunc(v.keysOf(other), isOut) {
			plan.Goes = append(plan.Goes, v.describe(other))
		}
	}
	plan.Stays = slices.DeleteFunc(plan.Stays, func(m Member) bool { return slices.Contains(plan.Goes, m) })

	return plan, nil
}

func (d *Device) planRemoval(conv event.Conv, user string, seen shown) (plan *Removal, stays []principal) {
	var out []principal
	for _, addition := range seen.additions {
		out = append(out, addition.added()...)
	}
	out = slices.DeleteFunc(out, func(p principal) bool { return p.User != user })
	plan = &Removal{device: d, conv: conv, user: user, seen: seen}
	plan.removals, stays = seen.plan(conv.String(), out)
	return plan, stays
}

// Remove removes the user, if the server lets this user do that. For the device's own user, it leaves the room.
func (p *Removal) Remove(ctx context.Context) error {
	f := wire.Remove{Conv: p.conv, Users: []string{p.user}, KeepInvitations: p.KeepInvitations}
	if p.user == p.device.user { // only members can upload records
		if err := p.sign(ctx); err != nil {
			return err
		}
		return p.device.server.RemoveWith(ctx, f)
	}

	if err := p.device.server.RemoveWith(ctx, f); err != nil {
		return err
	}
	return p.sign(ctx)
}

// Ban is Remove, and also keeps the user from returning.
func (p *Removal) Ban(ctx context.Context) error {
	f := wire.Ban{Conv: p.conv, User: p.user, KeepInvitations: p.KeepInvitations}
	if err := p.device.server.BanWith(ctx, f); err != nil {
		return err
	}
	return p.sign(ctx)
}

// sign publishes the plan, even if the user has signed their own removal. If this device can't sign, it publishes
// nothing, and the user counts as gone (see isGone).
func (p *Removal) sign(ctx context.Context) error {
	d := p.device
	v, err := d.load(ctx, always, p.conv)
	if err != nil {
		return err
	}

	s, err := d.heal(ctx, v.accounts[d.user])
	// A former member's removal counts too, and the user to remove may have removed this device's user first.
	if err != nil || s.state() != Ready || v.room == nil || !v.room.ever[s.principal] {
		return err
	}

	// Since the plan was made, the user may have had another root key admitted, and an accomplice may have left.
	hasLeft := func(other principal) bool { return other != s.principal && !v.isMember(other) }
	more, _ := p.seen.without(hasLeft).plan(p.conv.String(), v.room.principalsOf(p.user))
	more = slices.DeleteFunc(more, func(r record) bool {
		return slices.ContainsFunc(p.removals, func(planned record) bool { return planned.Member == r.Member })
	})

	return d.publish(ctx, d.signRemovals(s.signer, slices.Concat(p.removals, more)...)...)
}

// Remove removes a user from a room, if the server lets this user do that. They get no later message.
//
// The members whom they have added stay if the latest result of Members had them as admitted, under the key that this
// device had accepted. Without such a result, the list is fetched first. The others become pending. To ask the user
// first, call PlanRemoval instead.
func (d *Device) Remove(ctx context.Context, conv event.Conv, user string) error {
	plan, err := d.planAsShown(ctx, conv, user)
	if err != nil {
		return err
	}
	return plan.Remove(ctx)
}

// Ban is Remove, and also keeps the user from returning.
func (d *Device) Ban(ctx context.Context, conv event.Conv, user string) error {
	plan, err := d.planAsShown(ctx, conv, user)
	if err != nil {
		return err
	}
	return plan.Ban(ctx)
}

// Leave leaves a room, or closes a direct conversation.
func (d *Device) Leave(ctx context.Context, conv event.Conv) error {
	return d.Remove(ctx, conv, d.user)
}

// planAsShown plans a removal from what Members last returned for a room, or else from what it would return now.
func (d *Device) planAsShown(ctx context.Context, conv event.Conv, user string) (*Removal, error) {
	d.mu.Lock()
	seen, ok := d.shownMembers[conv]
	d.mu.Unlock()

	if !ok && !conv.IsEncryptedDirect() {
		v, err := d.survey(ctx, conv)
		if err == nil {
			seen = v.show()
		} else if !errors.Is(err, &wire.Error{Code: wire.CodeNotFound}) { // unless this user isn't in the room
			return nil, err
		}
	}

	plan, _ := d.planRemoval(conv, user, seen)
	return plan, nil
}

// noteAdmission counts the members whom the user has admitted as shown, with the additions that may lead to them.
func (d *Device) noteAdmission(conv event.Conv, additions []*record, members []principal) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if seen, ok := d.shownMembers[conv]; ok {
		d.shownMembers[conv] = shown{
			additions: sortedSet(slices.Concat(seen.additions, additions)),
			admitted:  slices.Concat(seen.admitted, members),
		}
	}
}

func (d *Device) signRemovals(by signer, removals ...record) (signed []*record) {
	for _, fields := range removals {
		fields.Nonce = encode(randomBytes(16)) // or an addition could predict the ID, and name it in After
		signed = append(signed, by.record(typeRemove, d.ts(), fields))
	}
	return signed
}

// overdue returns the gone members whose removal may be signed. It leaves out those whom the server may be about to
// list, and those whose new key hasn't been accepted.
func (d *Device) overdue(v *view) (gone []principal) {
	if v.room == nil {
		return nil
	}

	for p, addition := range v.room.members {
		isDue := d.now().Sub(time.UnixMilli(addition.TS)).Abs() > replicationGrace
		if slices.Contains(v.listed, p.User) {
			isDue = v.accounts[p.User].current() != nil && !v.accounts[p.User].hasChanged()
		}
		if isDue && v.isGone(p) {
			gone = append(gone, p)
		}
	}

	slices.SortFunc(gone, func(a, b principal) int { return cmp.Compare(a.User+" "+a.Root, b.User+" "+b.Root) })
	return gone
}

// tidy signs the removals of gone members that need no decision, because they keep nothing and take nobody else out.
// Then those members can't return without being admitted. The other removals wait for Admit.
func (d *Device) tidy(ctx context.Context, r *roster) error {
	gone := d.overdue(r.view)
	needsDecision := func(removal record) bool {
		user := removal.Member.User
		isListed := slices.Contains(r.listed, user) && slices.Contains(r.keysOf(user), removal.Member)
		return isListed || len(removal.Keeps) > 0
	}

	var removals []*record
	for _, p := range gone {
		planned, _ := r.show().plan(r.conv.String(), []principal{p})
		if slices.ContainsFunc(planned, needsDecision) {
			continue
		}

		more := append(d.signRemovals(r.device, planned...), removals...)
		after := r.room.with(more...)
		isHarmless := true
		for member := range r.room.members {
			isHarmless = isHarmless && (after.members[member] != nil || slices.Contains(gone, member))
		}
		if isHarmless {
			removals = more
		}
	}

	return d.apply(ctx, r, removals)
}

// removalsBeside signs the removals of gone members that may go along with the admission of some users. They change
// nothing for any other listed user. Otherwise, two members who admit someone in a partition would remove each other.
func (d *Device) removalsBeside(r *roster, seen shown, named []string) (removals []*record) {
	var others, out []principal
	for _, user := range r.listed {
		if !slices.Contains(named, user) && r.stateOf(user) != MemberErased {
			others = append(others, r.keysOf(user)...)
		}
	}

	for _, gone := range d.overdue(r.view) {
		wider := append(slices.Clone(out), gone)
		planned, _ := seen.plan(r.conv.String(), wider)
		signed := d.signRemovals(r.device, planned...)
		after := r.with(signed...)

		isAffected := func(p principal) bool {
			// Removing a former member again would end an addition that hasn't arrived yet.
			isRemoved := slices.ContainsFunc(planned, func(removal record) bool { return removal.Member == p })
			return isRemoved || r.isMember(p) != after.isMember(p) || r.isSure(p) != after.isSure(p)
		}
		if !slices.ContainsFunc(others, isAffected) {
			out = wider
			removals = signed
		}
	}

	return removals
}

// apply publishes removals, and brings a roster up to date with them.
func (d *Device) apply(ctx context.Context, r *roster, removals []*record) error {
	if len(removals) == 0 {
		return nil
	}

	r.room = r.room.with(removals...)
	if !r.isMember(r.device.principal) { // its addition is beyond what a removal can keep
		return fail(CodeNotAdmitted)
	}

	r.weigh()
	return d.publish(ctx, removals...)
}
