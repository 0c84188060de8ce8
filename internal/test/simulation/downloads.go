package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// Any region serves a download, even one that has never heard of the conversation. It asks the user's home whether they
// may have the file, and then fetches a copy. That copy must leave with its message (files.go), and must not exist
// outside a zone (zone.go). The URL must stop working once its user has lost access.

// urlHolder is a user who has got the URL of a post's file from a region.
type urlHolder struct {
	user, region string
	post         *post
}

// drawDownloads adds downloads of the latest file through any region, by users who have been in its conversation. They
// come between other requests, and so meet faults and deletions. It has its own random source.
func (d *drawer) drawDownloads(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 13)) //nolint:gosec // as in Draw
	var (
		steps []Step
		file  named
	)
	for _, step := range d.s.Steps {
		steps = append(steps, step)
		if step.Verb == "attach" {
			file = d.messages[slices.IndexFunc(d.messages, func(m named) bool { return m.name == step.Args[1] })]
		}

		if file.name != "" && step.Actor != "" && d.chance(6) {
			user, region := oneOf(d, file.conv.members...), oneOf(d, d.s.Regions...)
			steps = append(steps, Step{Actor: user, Region: region, Verb: "download", Args: []string{file.name}})
		}
	}
	d.s.Steps = steps
}

// download fetches a file through the step's region. A fault or a concurrent step may make that fail.
func download(c *call) error {
	p := c.posts[c.arg(0)]
	c.in(p.room)
	if c.isSketch() {
		return nil
	}
	region := c.world.Region(c.step.Region)
	if len(p.frame.Files) == 0 || !region.IsRunning() {
		return errNotSent
	}

	content, err := c.fetchFile(c.ctx, region, c.actor(), p)
	if err == nil && content != fileContent(p.frame) {
		detail := fmt.Sprintf("%q gets %.80q", c.step, content)
		c.report(Violation{Promise: exactlyOnce, Case: "altered file", Detail: detail})
	}
	return err
}

// fetchFile downloads the file of a post through a region, and keeps its URL.
func (r *run) fetchFile(ctx context.Context, via *worldtest.Region, user string, p *post) (string, error) {
	var signed struct{ URL string }
	url := fmt.Sprintf("%s/v1/conversations/%s/files/%s?redirect=false", via.URL(), p.frame.Conv, p.frame.Files[0])
	if err := r.request(ctx, http.MethodGet, url, bearer(r.token(user)), nil, &signed); err != nil {
		return "", err
	}

	r.mu.Lock()
	r.filePaths[urlHolder{user, via.Name, p}] = signed.URL
	r.mu.Unlock()

	content, err := r.exchange(ctx, http.MethodGet, via.URL()+signed.URL, nil, nil)
	return string(content), err
}

// observeOldURLs tries the URLs of the users who have lost access, according to the other witnesses. A URL that still
// works contradicts them.
func (r *run) observeOldURLs(ctx context.Context, o observations) {
	r.mu.Lock()
	paths := maps.Clone(r.filePaths)
	r.mu.Unlock()

	holders := slices.SortedFunc(maps.Keys(paths), func(a, b urlHolder) int {
		return cmp.Or(cmp.Compare(a.user, b.user), cmp.Compare(a.post.frame.Key, b.post.frame.Key))
	})
	for _, via := range r.world.Regions {
		for _, h := range holders {
			needs := []fact{member(h.post.room, h.user), active(h.user)}
			lacking := slices.IndexFunc(needs, func(f fact) bool { return o.hasSeen(f, no) })
			if h.region != via.Name || lacking < 0 {
				continue
			}

			r.noteIf(true, stakeOldURL)
			if _, err := r.exchange(ctx, http.MethodGet, via.URL()+paths[h], nil, nil); err == nil {
				witness{name: fmt.Sprintf("%s's URL from %s", h.user, via.Name), all: o}.sees(needs[lacking], yes)
			}
		}
	}
}

// observeDownloads records what a user gets who downloads a conversation's files through regions other than their home.
// events is the history that they have read, and nil if they aren't a member.
func (r *run) observeDownloads(ctx context.Context, u reader, conv string, events []*event.Event) error {
	if u.isForScreens { // their caches would hide a file that a move has lost
		return nil
	}

	isHome := func(region *worldtest.Region) bool { return region.Name == u.home }
	others := slices.DeleteFunc(slices.Clone(r.world.Regions), isHome)
	for _, p := range r.postsIn(conv) {
		if len(p.frame.Files) == 0 || r.isExpiring(p) {
			continue
		}

		via := others[(p.start+r.now)%len(others)]
		content, err := r.fetchFile(ctx, via, u.Name, p)
		if err != nil && !errors.As(err, new(*statusError)) {
			return fmt.Errorf("file of %s through %s: %w", p.frame.Key, via.Name, err)
		}
		state := postIntact
		if err != nil {
			state = postWithoutFile
		} else if content != fileContent(p.frame) {
			state = postAltered
		}

		r.noteIf(err == nil, stakeDownload)
		r.noteIf(err == nil && !r.mayStore(via.Name, r.convs[conv]), stakePinnedDownload)
		w := witness{name: fmt.Sprintf("%s's download through %s", u.Name, via.Name), all: u.all}
		w.seesDownload(u.Name, p, state, events)
	}
	return nil
}

// seesDownload records the facts that the result of a download implies, which the other witnesses must confirm.
func (w witness) seesDownload(user string, p *post, state string, events []*event.Event) {
	hasFile := func(e *event.Event) bool { return len(e.Files) > 0 && e.Files[0].ID == p.frame.Files[0] }
	i := slices.IndexFunc(events, p.is)
	switch {
	case i >= 0 && hasFile(events[i]):
		w.sees(p.fact(postState, ""), state)
	case state == postWithoutFile: // it says nothing about why
	case events == nil:
		w.sees(member(p.room, user), yes)
	case i >= 0 && !slices.ContainsFunc(events, hasFile): // a forward would still have the deleted message's file
		w.sees(p.fact(postState, ""), state)
	}
}
