package drill

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// belongings are what one user stores beside messages during one fault: files, a block and invitations. The user has
// two devices, one in their home region and one in another, so that a failover puts them on both sides of a partition.
// Only acknowledged changes are recorded.
type belongings struct {
	owner      string
	home, away *region
	room       event.Conv // has the owner and the reader of each region
	direct     event.Conv // of the owner and the reader of the region away

	files            [2]sentFile // of each device
	isBlocked        bool
	invitation       string // created during the fault
	earlierLink      string // an invitation from before the fault
	isEarlierRevoked bool
}

type sentFile struct {
	id      string
	content []byte
}

// readerOf returns the name of the user who opens files in a region.
func readerOf(r *region) string { return r.name + "-reader" }

// asUser calls use with a client that is connected to one region.
func (w *world) asUser(ctx context.Context, name string, home, at *region, use func(*client.Client) error) error {
	app, err := w.connect(name, home.name, []*region{at}, false, client.Handlers{})
	if err != nil {
		return err
	}
	defer app.Close()
	if _, err := app.Connected(ctx); err != nil {
		return fmt.Errorf("%s cannot sign in: %w", name, err)
	}
	return use(app)
}

// persist calls do until it succeeds. If ctx ends first, it returns the last error that has another cause.
func persist(ctx context.Context, do func() error) (last error) {
	for {
		err := do()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if !retry.Sleep(ctx, 200*time.Millisecond) {
			return last
		}
	}
}

// hasCode reports whether err is a refusal with one of these codes.
func hasCode(err error, codes ...string) bool {
	var refusal *wire.Error
	return errors.As(err, &refusal) && slices.Contains(codes, refusal.Code)
}

// newBelongings creates a user of an affected region with a room, a direct conversation and an invitation.
func (w *world) newBelongings(ctx context.Context, owner string, home *region) (*belongings, error) {
	ctx, cancel := context.WithTimeout(ctx, w.patience)
	defer cancel()

	next := w.regions[(slices.Index(w.regions, home)+1)%len(w.regions)] // the standby, if there is one
	b := &belongings{owner: owner, home: home, away: next}
	var readers []string
	for _, r := range w.regions {
		readers = append(readers, readerOf(r))
		if err := w.asUser(ctx, readerOf(r), r, r, func(*client.Client) error { return nil }); err != nil {
			return nil, err
		}
	}

	return b, w.asUser(ctx, owner, home, home, func(app *client.Client) error {
		return persist(ctx, func() error {
			room, err := app.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: owner, Members: readers, Key: owner})
			if err != nil {
				return err
			}
			direct, err := app.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{readerOf(b.away)}})
			if err != nil {
				return err
			}

			b.room, b.direct = room.ID, direct.ID
			b.earlierLink, err = b.invite(ctx, app)
			return err
		})
	})
}

// change uses both devices late in a fault, when a standby may have taken over. Each request is repeated until it
// succeeds.
func (b *belongings) change(ctx context.Context, w *world) error {
	if !retry.Sleep(ctx, w.outage*3/4) {
		return ctx.Err()
	}

	var devices errgroup.Group
	use := func(at *region, steps ...func(context.Context, *client.Client) error) {
		devices.Go(func() error {
			return w.asUser(ctx, b.owner, b.home, at, func(app *client.Client) error {
				for _, step := range steps {
					if err := persist(ctx, func() error { return step(ctx, app) }); err != nil {
						return fmt.Errorf("%s in %s: %w", b.owner, at.name, err)
					}
				}
				return nil
			})
		})
	}

	use(b.home, b.block, b.sendFile(0), b.addInvitation)
	use(b.away, b.sendFile(1), b.leaveDirect, b.revokeEarlierLink)
	return devices.Wait()
}

func (b *belongings) block(ctx context.Context, app *client.Client) error {
	err := app.Block(ctx, b.direct)
	b.isBlocked = err == nil
	return err
}

// leaveDirect changes the settings of the direct conversation, which must not undo the block.
func (b *belongings) leaveDirect(ctx context.Context, app *client.Client) error {
	return app.Remove(ctx, b.direct, b.owner)
}

func (b *belongings) sendFile(device int) func(context.Context, *client.Client) error {
	content := []byte(strings.Repeat(fmt.Sprintln(b.owner, "device", device), 4096))
	return func(ctx context.Context, app *client.Client) error {
		id, err := app.Upload(ctx, event.File{Name: "notes.txt", Size: int64(len(content))}, bytes.NewReader(content))
		if err != nil {
			return err
		}
		if _, err := app.Send(ctx, wire.Send{Conv: b.room, Kind: event.KindMessage, Files: []string{id}}); err != nil {
			return err
		}
		b.files[device] = sentFile{id, content}
		return nil
	}
}

func (b *belongings) invite(ctx context.Context, app *client.Client) (token string, err error) {
	invitation, err := app.Invite(ctx, wire.Invite{Conv: b.room, Uses: 10})
	if err != nil {
		return "", err
	}
	return invitation.Token, nil
}

func (b *belongings) addInvitation(ctx context.Context, app *client.Client) (err error) {
	b.invitation, err = b.invite(ctx, app)
	return err
}

func (b *belongings) revokeEarlierLink(ctx context.Context, app *client.Client) error {
	err := app.Uninvite(ctx, b.room, b.earlierLink)
	if hasCode(err, wire.CodeNotFound) { // the answer to an earlier attempt was lost
		err = nil
	}
	b.isEarlierRevoked = err == nil
	return err
}

// checkBelongings checks that all acknowledged files, blocks and invitations have survived.
func (c *conversation) checkBelongings(ctx context.Context, w *world) {
	var checks errgroup.Group
	checks.SetLimit(4)
	check := func(what, name string, home *region, test func(context.Context, *client.Client) error) {
		checks.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, w.patience)
			defer cancel()
			if err := w.asUser(ctx, name, home, home, func(app *client.Client) error {
				return persist(ctx, func() error { return test(ctx, app) })
			}); err != nil {
				c.addViolation("lost: %s: %v", what, err)
			}
			return nil
		})
	}

	for _, b := range c.belongings {
		for _, r := range w.regions {
			check("a file uploaded by "+b.owner+" in "+r.name, readerOf(r), r, b.checkFiles)
		}
		if b.isBlocked {
			check("the block set by "+b.owner, readerOf(b.away), b.away, b.checkBlock)
		}
		if b.isEarlierRevoked {
			check("the revocation of an invitation from "+b.owner, b.owner+"-intruder", b.away, b.checkRevocation)
		}
		if b.invitation != "" {
			check("an invitation from "+b.owner, b.owner+"-guest", b.away, b.checkInvitation)
		}
	}

	_ = checks.Wait() // they report violations, not errors
}

func (b *belongings) checkFiles(ctx context.Context, app *client.Client) error {
	for _, f := range b.files {
		if f.id == "" {
			continue
		}

		download, err := app.Download(ctx, b.room, f.id)
		if err != nil {
			return err
		}
		content, err := io.ReadAll(download)
		if err := errors.Join(err, download.Close()); err != nil {
			return err
		}

		if !bytes.Equal(content, f.content) {
			return fmt.Errorf("%s has different content", f.id)
		}
	}
	return nil
}

func (b *belongings) checkBlock(ctx context.Context, app *client.Client) error {
	_, err := app.Send(ctx, wire.Send{Conv: b.direct, Kind: event.KindMessage, Text: "hello"})
	return wantRefusal(err, "the blocked user can still send messages", wire.CodeForbidden)
}

func (b *belongings) checkRevocation(ctx context.Context, app *client.Client) error {
	_, err := app.Join(ctx, b.earlierLink)
	return wantRefusal(err, "it still admits users", wire.CodeNotFound, wire.CodeForbidden)
}

func (b *belongings) checkInvitation(ctx context.Context, app *client.Client) error {
	_, err := app.Join(ctx, b.invitation)
	return err
}

// wantRefusal returns nil if err is a refusal with one of the codes, and the complaint if there was no error.
func wantRefusal(err error, complaint string, codes ...string) error {
	switch {
	case err == nil:
		return errors.New(complaint)
	case hasCode(err, codes...):
		return nil
	default:
		return err
	}
}
