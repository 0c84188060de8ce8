package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/region/event"
)

// These facts are about the post in their item.
const (
	postState  factKind = "post" // what has become of the post
	isPinned   factKind = "pinned"
	isReported factKind = "reported" // the fact's user has an open report about the post
)

// The values of a postState.
const (
	postIntact      = "intact"
	postMissing     = "missing"
	postDoubled     = "doubled"
	postEmpty       = "empty"
	postAltered     = "altered"
	postWithoutFile = "without its file"
)

// observePosts records the state of each post of a conversation, from the history that a user has read.
func (r *run) observePosts(ctx context.Context, u reader, conv string, events []*event.Event) error {
	for name, p := range r.posts {
		if p.room != conv || r.isExpiring(p) {
			continue
		}
		copies := slices.DeleteFunc(slices.Clone(events), func(e *event.Event) bool { return !p.is(e) })
		state, err := p.stateOf(ctx, u, copies)
		if err != nil {
			return fmt.Errorf("file of %s: %w", name, err)
		}
		u.sees(p.fact(postState, ""), state)
	}
	return nil
}

// is reports whether an event is the post. A copy that has become a dup doesn't count.
func (p *post) is(e *event.Event) bool {
	return e.Conv == p.frame.Conv && e.From == p.step.Actor && e.Key == p.frame.Key && e.Kind != event.KindDup
}

// matches reports whether an event has the content that the post was sent with.
func (p *post) matches(e *event.Event) bool {
	return e.Text == p.frame.Text &&
		bytes.Equal(e.Data, p.frame.Data) &&
		len(e.Files) == len(p.frame.Files) &&
		slices.Equal(e.Mentions, p.frame.Mentions) &&
		e.InThread == p.frame.InThread &&
		(e.Forwarded == "") == p.frame.Forward.Ref.IsZero()
}

// postsIn returns the posts of a conversation whose IDs are known.
func (r *run) postsIn(conv string) (found []*post) {
	for _, p := range r.posts {
		if p.room == conv && !p.id.IsZero() {
			found = append(found, p)
		}
	}
	return found
}

func (p *post) stateOf(ctx context.Context, u reader, copies []*event.Event) (string, error) {
	switch {
	case len(copies) == 0:
		return postMissing, nil
	case len(copies) > 1:
		return postDoubled, nil
	case !copies[0].HasContent():
		return postEmpty, nil
	case !p.matches(copies[0]):
		return postAltered, nil
	case len(p.frame.Files) == 0:
		return postIntact, nil
	}

	var content []byte
	file, err := u.Download(ctx, p.frame.Conv, copies[0].Files[0].ID)
	if err == nil {
		defer file.Close()
		content, err = io.ReadAll(file)
	}

	switch {
	case errors.As(err, new(*client.FileError)):
		return postWithoutFile, nil
	case string(content) != fileContent(p.frame):
		return postAltered, err
	}
	return postIntact, err
}

// checkPost returns the violation for a post in a state, if there is one.
func (r *run) checkPost(p *post, witness, state string) []Violation {
	mustBeGone, mayBeGone := r.isGone(p)
	mayLackFile := p.mayLackFile || r.mayBePartlyErased(p.author())
	r.noteIf(mustBeGone, stakeDeleted)
	r.noteIf(mustBeGone && len(p.frame.Data) > 0, stakeDeletedData)

	v := Violation{Promise: exactlyOnce, Case: state, Detail: fmt.Sprintf("%s sees %q as %s", witness, p.step, state)}
	switch {
	case state == postDoubled || state == postAltered:
	case state == postMissing && p.isSafe():
	case state == postEmpty && !mayBeGone:
	case state == postWithoutFile && !mustBeGone && p.isSafe() && !mayLackFile:
	case (state == postIntact || state == postWithoutFile) && mustBeGone:
		v.Promise = deletedForGood
	default:
		r.noteChecked(r.setting(state, p.fact(postState, ""))...)
		return nil
	}
	return []Violation{v}
}

// namesAndTopics returns the changes of names and topics as posts. Only the text identifies their events, so changes
// with the same text count as repeats of each other.
func (r *run) namesAndTopics() (posts []*post) {
	for _, d := range r.decisions {
		if d.step.Verb == "rename" || d.step.Verb == "topic" {
			posts = append(posts, &post{decision: d})
		}
	}

	for _, p := range posts {
		for _, other := range posts {
			if other != p && other.content == p.content {
				p.repeats = append(p.repeats, other.decision)
			}
		}
	}
	return posts
}

// checkDeliveries reports the messages, names and topics that a client has received although its user was excluded.
func (r *run) checkDeliveries(a *authority) {
	sent := slices.SortedFunc(maps.Values(r.posts), func(a, b *post) int { return a.start - b.start })
	for _, p := range append(sent, r.namesAndTopics()...) {
		knows := func(d *decision) bool {
			isUnaware := func(repeat *decision) bool { return repeat.outcome != refused && !r.hasSeen(repeat, d) }
			return p.outcome == acknowledged && r.hasSeen(p.decision, d) && !slices.ContainsFunc(p.repeats, isUnaware)
		}

		for at, session := range r.sessions {
			v, isCertain := a.expect(member(p.room, at.Name), knows)
			isExcluded := isCertain && v.value == no && p.outcome == acknowledged
			r.noteIf(isExcluded && v.because != nil, stakeExcluded)
			r.noteIf(isExcluded && v.despite == voidDecision, stakeEvicted)

			revealsPost := func(e *event.Event) bool {
				hasSameText := p.frame.Key == "" && p.content != "" && e.Text == p.content
				return hasSameText || (p.is(e) && e.HasContent())
			}
			if isCertain && v.value == no && slices.ContainsFunc(session.Received(), revealsPost) {
				detail := fmt.Sprintf("%s@%s received %q%s", at.Name, at.Home, p.step, v.explain())
				r.report(Violation{Promise: onlyMembersRead, Case: v.label("delivery"), Detail: detail})
			}
		}
	}
}
