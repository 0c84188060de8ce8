package request

import (
	"context"
	"strings"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// Reports and bans end a flood, so they are not shed with the room's events.
var moderationFrames = []declaration{
	declare(report, serial, reportPolicy.WithParticipants()).route("POST /v1/conversations/{conv}/reports"),
	declare(ban, serial, changePolicy.Costing(2)).route("PUT /v1/conversations/{conv}/bans/{user}"),
	declare(unban, serial, changePolicy.Costing(2)).route("DELETE /v1/conversations/{conv}/bans/{user}"),
	declare(listBans, parallel, readPolicy).route("GET /v1/conversations/{conv}/bans"),
}

// reportPolicy leaves out bots: each could fill the administrators' queue with reports of its own.
var reportPolicy = policy.Policy{
	Access:   policy.People,
	Bucket:   policy.Changes,
	Cost:     5,
	Priority: policy.Always,
	Repeat:   policy.Idempotent,
	Body:     policy.FrameBody,
	Deadline: policy.Timeout,
}

// report reads the message as the user, so nobody can show the administrators what they cannot read themselves.
func report(ctx context.Context, s *Session, f *wire.Report) (wire.ServerFrame, error) {
	if f.Text != "" && !f.Conv.IsEncrypted() {
		return nil, coded.Errorf(coded.BadRequest, "text: only allowed in an encrypted conversation")
	}
	if err := s.checkMember(ctx, f.Conv); err != nil {
		return nil, err
	}

	page, err := s.Region.History.Read(ctx, f.Conv, history.Query{Messages: []event.ID{f.Ref}, Member: s.User})
	switch {
	case err != nil:
		return nil, err
	case len(page.Events) == 0:
		return nil, state.NoSuchMessage()
	case page.Events[0].From == s.User:
		return nil, coded.New(coded.Forbidden, sentence.ReportOwnMessage)
	}

	x := &logpb.Report{
		Conv:     f.Conv[:],
		Message:  f.Ref.String(),
		Author:   page.Events[0].From,
		Reporter: s.User,
		Reason:   f.Reason,
		Text:     f.Text,
		Sent:     page.Events[0].Stamp.TS,
	}
	if !f.Conv.IsEncrypted() {
		x.Text = evidenceOf(page.Events[0])
		x.Forwarded = page.Events[0].Forwarded
	}

	result, err := s.Region.ShardOf(f.Conv).AppendSync(ctx, &logpb.Command{ReportMessage: x})
	switch {
	case err != nil:
		return nil, err
	case result.Refusal != nil:
		return nil, result.Refusal
	case !result.Dup:
		s.OnReport(x.GetAuthor())
	}
	return &wire.OK{Re: f.ID}, nil
}

// evidenceOf returns the text of a message, followed by the names of its files.
func evidenceOf(message *event.Event) string {
	lines := []string{message.Text}
	for _, f := range message.Files {
		lines = append(lines, "["+f.Name+"]")
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

func ban(ctx context.Context, s *Session, f *wire.Ban) (wire.ServerFrame, error) {
	return changeBan(ctx, s, f, true)
}

func unban(ctx context.Context, s *Session, f *wire.Unban) (wire.ServerFrame, error) {
	return changeBan(ctx, s, &wire.Ban{ID: f.ID, Conv: f.Conv, User: f.User}, false)
}

func changeBan(ctx context.Context, s *Session, f *wire.Ban, isBanned bool) (wire.ServerFrame, error) {
	if err := checkManagesBans(ctx, s, f.Conv); err != nil { // the log checks too, but with a vaguer error
		return nil, err
	}

	users, err := s.usernames(ctx, f.User)
	if err != nil {
		return nil, err
	}

	change := &logpb.ConversationChange{
		Conv:             f.Conv[:],
		By:               s.User,
		Settings:         []string{event.BanSetting(users[0], isBanned)},
		KeepsInvitations: f.KeepInvitations,
	}
	return s.execute(ctx, f.ID, f.Conv, &logpb.Command{ConfigureRoom: change})
}

func checkManagesBans(ctx context.Context, s *Session, conv event.Conv) error {
	v, err := s.view(ctx, conv)
	switch {
	case err != nil:
		return err
	case v.ID.IsGroup():
		return coded.New(coded.Forbidden, sentence.GroupCannotBan)
	case v.Kind != event.ConvRoom:
		return coded.New(coded.Forbidden, sentence.DirectCannotBan)
	case v.Role != event.RoleOwner:
		return coded.New(coded.Forbidden, sentence.OnlyOwnersBan)
	}
	return nil
}

func listBans(ctx context.Context, s *Session, f *wire.ListBans) (wire.ServerFrame, error) {
	if err := checkManagesBans(ctx, s, f.Conv); err != nil {
		return nil, err
	}

	limit := uint32(f.Limit + 1)
	q := &logpb.ListQuery{Kind: logpb.ListQuery_BANS, Of: f.Conv[:], After: f.After, Limit: limit}
	found, err := s.Region.ShardOf(f.Conv).List(ctx, q)
	if err != nil {
		return nil, err
	}

	reply := &wire.Bans{Re: f.ID, Conv: f.Conv, More: len(found) > f.Limit}
	for _, item := range found[:min(len(found), f.Limit)] {
		ban := item.GetBan().InForce()
		reply.Bans = append(reply.Bans, wire.BannedUser{User: item.GetKey(), By: ban.GetBy(), TS: ban.Time()})
	}
	return reply, nil
}
