package chate2e

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// usernames returns the users that words name. Display names don't count, because no key vouches for them.
func usernames(words ...string) (users []string, err error) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(strings.Join(words, " "), ",", " ")) {
		user := strings.TrimPrefix(word, "@")
		if event.CheckUser(user) != nil {
			return nil, userError(word + " isn't a username. Encrypted conversations need exact usernames.")
		}
		users = append(users, user)
	}
	return users, nil
}

// username is usernames for exactly one user.
func username(words ...string) (string, error) {
	users, err := usernames(words...)
	if err != nil {
		return "", err
	}
	if len(users) != 1 {
		return "", userError("Enter one username.")
	}
	return users[0], nil
}

// fingerprint identifies a key in a command. Unlike the key, it never looks like a flag.
func fingerprint(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:16])
}

// verify shows a safety number. With the fingerprint of the key that it was shown for, it accepts that key.
func (c *call) verify(ctx context.Context) (Result, error) {
	user, err := username(c.args[0])
	if err != nil {
		return Result{}, err
	}
	welcome, err := c.client.Connected(ctx)
	if err != nil {
		return Result{}, err
	}

	p, err := c.d.Person(ctx, user)
	switch {
	case err != nil:
		return Result{}, err
	case p.Key == "":
		return Result{}, &e2e.Error{Code: e2e.CodeNoKeys, Users: []string{user}}
	case user == welcome.User:
		return c.verifyOwn(ctx, p)
	case p.SafetyNumber == "":
		return Result{}, &e2e.Error{Code: e2e.CodeNotReady}
	case slices.Equal(c.args[1:], []string{fingerprint(p.Key), confirmed}):
		return c.accept(ctx, p)
	}

	r := Result{Title: "Safety number with " + user, Lines: []string{""}}
	for groups := range slices.Chunk(strings.Fields(p.SafetyNumber), 4) {
		r.Lines = append(r.Lines, strings.Join(groups, " "))
	}
	r.Lines = append(r.Lines, "",
		"Compare it in person or on a call. If "+user+" sees the same number, you have each other's real keys.")

	if p.KeyChanged {
		r.Title, r.Confirm = "Accept the new key of "+user+"?", []string{"verify", user, fingerprint(p.Key), confirmed}
		r.Lines = slices.Insert(r.Lines, 0,
			"They have reset their keys, or someone is impersonating them. This is your new safety number:")
	}
	return r, nil
}

// accept accepts another user's new key. In a room, it goes on to ask a person about the pending members.
func (c *call) accept(ctx context.Context, p e2e.Person) (Result, error) {
	done := Result{Title: "Accepted the new key of " + p.User + "."}
	if err := c.d.AcceptKey(p); err != nil || !c.conv.IsEncrypted() || c.cfg.IsScript {
		return done, err
	}
	if r, err := c.askAboutPending(ctx); err == nil && r.Confirm != nil { // otherwise the room's warning says it
		r.Lines = slices.Insert(r.Lines, 0, done.Title, "")
		return r, nil
	}
	return done, nil
}

// verifyOwn is verify for the user's own key.
func (c *call) verifyOwn(ctx context.Context, p e2e.Person) (Result, error) {
	switch {
	case slices.Equal(c.args[1:], []string{fingerprint(p.Key), confirmed}):
		if err := c.d.AcceptKey(p); err != nil {
			return Result{}, err
		}
		return c.status(ctx)
	case !p.KeyChanged:
		return Result{Title: "Your key's fingerprint", Lines: []string{"", p.Fingerprint}}, nil
	}

	return Result{
		Title: "Did you reset your keys?",
		Lines: []string{
			"", p.Fingerprint, "",
			"Confirm only if the device where you reset them shows this fingerprint. " +
				"Whoever has this key will be able to read your encrypted messages, including earlier ones.",
			c.use("see what to do if it wasn't you", "status"),
		},
		Confirm: []string{"verify", p.User, fingerprint(p.Key), confirmed},
	}, nil
}

func (c *call) direct(ctx context.Context) (Result, error) {
	user, err := username(c.args...)
	if err != nil {
		return Result{}, err
	}
	about, err := c.d.CreateDirect(ctx, user)
	return Result{Title: "Opened your encrypted conversation with " + user + ".", Conversation: about}, err
}

// Find returns the encrypted conversation that a username or an ID names. It fails for a plain one.
func (s *Session) Find(ctx context.Context, what string) (*wire.Conversation, error) {
	conv, err := event.ParseConv(what)
	if err != nil {
		r, err := s.Run(ctx, event.Conv{}, "dm", what)
		return r.Conversation, err
	}
	about, err := s.client.Info(ctx, conv)
	if err == nil && (about.ID != conv || !conv.IsEncrypted()) {
		return nil, &e2e.Error{Code: e2e.CodeNotEncrypted}
	}
	return about, err
}

func (c *call) room(ctx context.Context) (Result, error) {
	users, err := usernames(c.args[1:]...)
	if err != nil {
		return Result{}, err
	}
	about, err := c.d.CreateRoom(ctx, wire.Create{Name: c.args[0], Members: users})
	return Result{Title: "Created the encrypted room " + c.args[0] + ".", Conversation: about}, err
}

func (c *call) members(ctx context.Context) (Result, error) {
	members, err := c.d.Members(ctx, c.conv)
	r := Result{Title: "Members"}
	for _, x := range members {
		r.Lines = append(r.Lines, x.User+" · "+memberState(x))
	}
	return r, err
}

func (c *call) add(ctx context.Context) (Result, error) { return c.change(ctx, "Added", c.d.Add) }

// change applies f to the users in the arguments.
func (c *call) change(
	ctx context.Context, done string, f func(context.Context, event.Conv, ...string) error,
) (Result, error) {
	users, err := c.roomUsers(c.args)
	if err != nil {
		return Result{}, err
	}
	return Result{Title: done + " " + strings.Join(users, ", ") + "."}, f(ctx, c.conv, users...)
}

// roomUsers returns the users whom a command that changes a room names.
func (c *call) roomUsers(words []string) ([]string, error) {
	users, err := usernames(words...)
	switch {
	case err != nil:
		return nil, err
	case c.conv.IsEncryptedDirect():
		return nil, userError("This command only works in rooms.")
	case users == nil:
		return nil, userError("Enter at least one username.")
	}
	return users, nil
}
