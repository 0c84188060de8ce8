package chate2e

import (
	"context"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
)

const errShutOut = userError("Nobody is left in this encrypted room who can admit you. Create a new room instead.")

// canAdmit reports whether a room's records admit a member, who can then admit others. That includes a member who is
// pending only because whoever added them is gone.
func canAdmit(x e2e.Member) bool {
	isAdmitted := x.AddedBy != "" || (x.State != e2e.MemberPending && x.State != e2e.MemberNoKeys)
	return isAdmitted && x.State != e2e.MemberErased
}

// awaitsAdmission reports whether the user can't write until a member admits them.
func awaitsAdmission(me string, members []e2e.Member) bool {
	return slices.ContainsFunc(members, func(x e2e.Member) bool {
		return x.User == me && x.State == e2e.MemberPending && !canAdmit(x)
	})
}

// isShutOut reports whether the user awaits an admission that nobody can give.
func isShutOut(me string, members []e2e.Member) bool {
	return awaitsAdmission(me, members) && !slices.ContainsFunc(members, canAdmit)
}

// waiting returns the other members who are pending, and for each a line that says who added them.
func waiting(me string, members []e2e.Member) (users, lines []string) {
	for _, x := range members {
		if x.State == e2e.MemberPending && x.User != me {
			users, lines = append(users, x.User), append(lines, addedBy(x))
		}
	}
	return users, lines
}

// addedBy returns a member's line in a question.
func addedBy(x e2e.Member) string {
	if x.AddedBy == "" {
		return x.User + " · no member has added their current key"
	}
	return x.User + " · added by " + x.AddedBy
}

func (c *call) admit(ctx context.Context) (Result, error) {
	if len(c.args) == 0 {
		return c.askAboutPending(ctx)
	}
	return c.change(ctx, "Admitted", c.d.Admit)
}

// skip lets messages go out without some pending members.
func (c *call) skip(context.Context) (Result, error) {
	users, err := c.roomUsers(c.args)
	if err != nil {
		return Result{}, err
	}
	title := "Your messages now leave out " + strings.Join(users, ", ") + " while they wait to be admitted."
	return Result{Title: title}, c.d.SendWithout(c.conv, users...)
}

// askAboutPending asks whether to admit all pending members. The confirmation names them, so it admits nobody else.
func (c *call) askAboutPending(ctx context.Context) (Result, error) {
	welcome, err := c.client.Connected(ctx)
	if err != nil {
		return Result{}, err
	}

	members, err := c.d.Members(ctx, c.conv)
	users, lines := waiting(welcome.User, members)
	switch {
	case err != nil:
		return Result{}, err
	case isShutOut(welcome.User, members):
		return Result{}, errShutOut
	case awaitsAdmission(welcome.User, members):
		return Result{}, &e2e.Error{Code: e2e.CodeNotAdmitted}
	case users == nil:
		return Result{Title: "Nobody is waiting to be admitted."}, nil
	}

	return Result{
		Title: "Admit these members?",
		Lines: slices.Concat(
			[]string{"They can't read new messages until a member admits them. Admit only people whom you expect."},
			lines,
			[]string{"", c.use("admit only some of them", "admit", "USER...")},
		),
		Confirm: append([]string{"admit"}, users...),
	}, nil
}
