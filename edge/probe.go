package edge

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A probe is another region's test of this one. It signs in on a WebSocket, sends one message and receives it back, but
// is not a user: it has no session, is never relayed, and counts in no latency measurement. Its message is committed
// like any other and then dropped, so no reader of the commit log sees it.

const (
	probeTokenPrefix = "parley-probe~" //nolint:gosec // only a prefix
	// probeSender is not a valid user name, so it is a member of no conversation.
	probeSender = "parley/probe"
	// probeName is the name that a probe sees for itself.
	probeName = "parley-probe"
	// closeProbe is the WebSocket's normal closure. No client gets it, so metrics can tell probes from lost clients.
	closeProbe = 1000
)

// ProbeToken returns the token with which a probe signs in to the regions that share the given secret. It permits
// nothing else, and does not expire, so that probes do not depend on clocks.
func ProbeToken(secret []byte) string {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("parley probe"))
	return probeTokenPrefix + hex.EncodeToString(mac.Sum(nil))
}

// isProbe reports whether a hello claims to come from a probe.
func isProbe(conn connection.Conn, hello *wire.Hello) bool {
	_, isSocket := conn.(*connection.Socket)
	return isSocket && strings.HasPrefix(hello.Token, probeTokenPrefix)
}

func (r *Rules) acceptsProbe(token string) bool {
	matches := func(secret []byte) bool { return hmac.Equal([]byte(token), []byte(ProbeToken(secret))) }
	return slices.ContainsFunc(r.Keys, func(k auth.Key) bool {
		return matches(k.Secret) || slices.ContainsFunc(k.Alternatives, matches)
	})
}

// serveProbe serves a probe from its hello to the end of its connection, for at most policy.Timeout. It returns the
// reason for closing the connection.
func (s *Server) serveProbe(conn connection.Conn, entry entryPoint, h clientHello) error {
	if !s.rules.Load().acceptsProbe(h.hello.Token) {
		return s.refuseHello(conn, refuseToken(&h, "token: matches none of auth.keys", "the token was rejected"))
	}

	ctx, cancel := context.WithTimeout(s.ctx, policy.Timeout)
	defer cancel()
	defer conn.SetReadTimeout(policy.Timeout)()

	err := s.welcomeProbe(ctx, conn, entry, h)
	if err == nil {
		err = conn.Read(func(msg []byte) error { return s.echoProbe(ctx, conn, msg) })
	}
	if !errors.Is(err, errEchoed) {
		_ = writeFrame(conn, request.Unavailable(0, err.Error())) // the prober may be gone
	}

	return &connection.CloseError{Code: closeProbe}
}

// errEchoed ends serveProbe's loop.
var errEchoed = errors.New("probe echoed")

// welcomeProbe sends the welcome. It names the home region for new users, which tells the prober if the region is
// vacated.
func (s *Server) welcomeProbe(ctx context.Context, conn connection.Conn, entry entryPoint, h clientHello) error {
	if err := s.checkCutOff(); err != nil {
		return err
	}
	home, err := s.region.Homes.Successor(ctx)
	if err != nil {
		return err
	}

	welcome := s.welcomeFrame(entry, h)
	welcome.User = probeName
	welcome.Home = home
	return writeFrame(conn, welcome)
}

// echoProbe commits a probe's message, and sends it back once the hub has heard from the shards again.
func (s *Server) echoProbe(ctx context.Context, conn connection.Conn, msg []byte) error {
	frame, err := wire.DecodeClient(msg)
	send, isSend := frame.(*wire.Send)
	if err != nil || !isSend {
		return errors.New("t: want a send: a probe can do nothing else")
	}

	if err := s.commitProbe(ctx, send.Conv); err != nil {
		return err
	}

	now := s.cfg.Now()
	e := &event.Event{
		Conv:   send.Conv,
		Origin: event.NewOrigin(s.region.Name(), now),
		Seq:    1,
		Stamp:  event.Stamp{TS: now.UnixMilli()},
		From:   probeName,
		Key:    send.Key,
		Kind:   event.KindMessage,
	}
	if err := writeFrame(conn, &wire.Sent{Re: send.ID, Conv: e.Conv, ID: e.ID(), Stamp: e.Stamp}); err != nil {
		return err
	}

	if err := s.waitForFeeds(ctx, conn); err != nil {
		return err
	}
	if err := writeFrame(conn, &wire.Event{Event: e}); err != nil {
		return err
	}
	return errEchoed
}

// commitProbe passes an empty message through admission and the shard of a conversation. All probes share the rate
// limit of one user. The voters refuse the message when they apply it, which shows that it was committed.
func (s *Server) commitProbe(ctx context.Context, conv event.Conv) error {
	now := time.Now()
	limit := s.userLimits.Enter(probeSender, s.rules.Load().Limits.ratesOf(""), now)
	defer s.userLimits.Release(limit)
	if wait, _ := limit.Take(policy.Sends, 1, now); wait > 0 || s.overload.Refuses(policy.Events, conv) {
		return errors.New("the node is overloaded: try again later")
	}

	message := &logpb.Event{Conv: conv[:], From: probeSender, Key: "probe", Kind: event.KindMessage}
	result, err := s.region.ShardOf(conv).AppendSync(ctx, &logpb.Command{PostEvent: message})
	if err == nil && result.Refusal != nil && result.Refusal.Code != coded.NotFound {
		return result.Refusal
	}
	return err
}

// waitForFeeds waits for a round trip through the hub and the feeds that bring events to this node's clients.
func (s *Server) waitForFeeds(ctx context.Context, conn connection.Conn) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	to := &sendqueue.Recipient{Context: ctx, User: probeSender, Log: s.log}
	queue := s.queues.NewQueue(to, conn, cancel, false)
	observer := s.cfg.Presence.NewObserver(queue.PushPresence)
	defer observer.Close()

	subscriber := hub.NewSubscriber(s.hub.NewWatchList(to, queue, observer))
	answered := make(chan struct{})
	subscriber.Start(func([]*state.View) { close(answered) })
	defer subscriber.Close()

	select {
	case <-answered:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// writeFrame writes a frame without counting it among the frames of sessions.
func writeFrame(conn connection.Conn, f wire.ServerFrame) error {
	return conn.Write([]*sendqueue.Message{{Frame: f}})
}
