package chate2e

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/event"
)

// newsTimeout bounds the requests for news, and with that how long Close can take.
const newsTimeout = 3 * time.Second

// news says what has happened to the user's devices since the previous call, or returns "".
func (s *Session) news() string {
	ctx, cancel := context.WithTimeout(context.Background(), newsTimeout)
	defer cancel()

	d, err := s.device(ctx)
	if err != nil {
		return ""
	}
	status, err := d.Status(ctx)
	if err != nil {
		return ""
	}

	before := s.status
	s.status = status
	switch {
	case before.State == e2e.Waiting && status.State == e2e.Ready:
		return "This device is approved, and can read your encrypted conversations."
	case !before.KeyChanged && status.KeyChanged, before.State == e2e.Ready && status.State == e2e.Revoked:
		return s.deviceWarning(status)
	case status.State != e2e.Ready:
		return ""
	}

	devices, _ := d.Devices(ctx) // the next change brings another try
	var names []string
	for _, x := range devices {
		if x.State == e2e.Waiting && !s.announced[x.ID] {
			s.announced[x.ID], names = true, append(names, deviceName(x))
		}
	}
	if names == nil {
		return ""
	}

	return "Waiting for approval: " + strings.Join(names, ", ") + ". " +
		s.use("approve a device of yours with the code that it shows", "approve", "CODE")
}

// deviceWarning says why a device can't be used, or returns "".
func (s *Session) deviceWarning(status e2e.DeviceInfo) string {
	if status.KeyChanged {
		return "Did you reset your keys? If not, someone else is using your account. " + s.use("answer", "status")
	}

	switch status.State {
	case e2e.NotSetUp:
		return "You haven't set up encryption yet. " + s.use("do that", "setup")
	case e2e.Unapproved:
		return "This device isn't approved for encrypted conversations. " + s.use("see how to approve it", "status")
	case e2e.Waiting:
		return "This device is waiting for approval. " + s.use("see its code", "status")
	case e2e.Revoked:
		return "This device was removed, or your keys were reset. " + s.use("see how to approve it again", "status")
	case e2e.Ready:
	}
	return ""
}

// Warning returns what keeps the user from writing in an encrypted conversation, or else who wouldn't be able to read
// their messages, or else "".
func (s *Session) Warning(ctx context.Context, conv event.Conv) (string, error) {
	d, err := s.device(ctx)
	if err != nil {
		return "", err
	}
	status, err := d.Status(ctx)
	if err != nil || status.State != e2e.Ready {
		return s.deviceWarning(status), err
	}
	welcome, err := s.client.Connected(ctx)
	if err != nil {
		return "", err
	}
	members, err := d.Members(ctx, conv)
	return escape.Line(s.memberWarning(welcome.User, members)), err
}

func (s *Session) memberWarning(me string, members []e2e.Member) string {
	in := make(map[e2e.MemberState][]string)
	for _, x := range members {
		in[x.State] = append(in[x.State], x.User)
	}
	pending, _ := waiting(me, members)
	keyless := slices.Concat(in[e2e.MemberNoKeys], in[e2e.MemberNoGeneration])

	switch {
	case in[e2e.MemberKeyChanged] != nil:
		return s.explain(&e2e.Error{Code: e2e.CodeKeyChanged, Users: in[e2e.MemberKeyChanged]}).Error()
	case isShutOut(me, members):
		return errShutOut.Error()
	case awaitsAdmission(me, members):
		return (&e2e.Error{Code: e2e.CodeNotAdmitted}).Error()
	case pending != nil:
		return strings.Join(pending, ", ") + " can't read new messages until a member admits them. " +
			s.use("review and admit them", "admit")
	case keyless != nil:
		return (&e2e.Error{Code: e2e.CodeNoKeys, Users: keyless}).Error()
	}
	return ""
}

var memberStates = map[e2e.MemberState]string{
	e2e.MemberAdmitted:     "can read new messages",
	e2e.MemberPending:      "waiting to be admitted",
	e2e.MemberNoKeys:       "hasn't set up encryption",
	e2e.MemberKeyChanged:   "key has changed",
	e2e.MemberNoGeneration: "must go online to renew their key",
	e2e.MemberErased:       "account was erased",
}

// memberState says who has added a member, and whether they get new messages.
func memberState(x e2e.Member) string {
	if x.AddedBy == "" || x.AddedBy == x.User {
		return memberStates[x.State]
	}
	return memberStates[x.State] + " · added by " + x.AddedBy
}

// MemberStates says for each member of an encrypted conversation whether they get new messages, or why not.
func (s *Session) MemberStates(ctx context.Context, conv event.Conv) (map[string]string, error) {
	d, err := s.device(ctx)
	if err != nil {
		return nil, err
	}
	members, err := d.Members(ctx, conv)
	states := make(map[string]string, len(members))
	for _, x := range members {
		states[x.User] = memberState(x)
	}
	return states, err
}
