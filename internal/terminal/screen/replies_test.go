package screen

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func (f *fake) Thread(_ context.Context, conv event.Conv, root event.ID) (*wire.Thread, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return &wire.Thread{Conv: conv, Root: root, Following: slices.Contains(f.follows, root)}, nil
}

func (f *fake) MarkThread(ctx context.Context, conv event.Conv, root event.ID, _ event.Cursor) (*wire.Thread, error) {
	f.mu.Lock()
	err := f.threadMarkErr
	if err == nil {
		f.threadMarks = append(f.threadMarks, root)
	}
	f.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return f.Thread(ctx, conv, root)
}

func (f *fake) Follow(ctx context.Context, conv event.Conv, root event.ID, follow bool) (*wire.Thread, error) {
	f.mu.Lock()
	if f.follows = slices.DeleteFunc(f.follows, func(id event.ID) bool { return id == root }); follow {
		f.follows = append(f.follows, root)
	}
	f.mu.Unlock()
	return f.Thread(ctx, conv, root)
}

func TestRepliesStayInTheirThreadOnlyIfAskedOrAlreadyThere(t *testing.T) {
	for name, c := range map[string]struct {
		key            string
		isInside, want bool
	}{
		"reply to a message of the room": {key: "r"},
		"start a thread":                 {key: "t", want: true},
		"reply within a thread":          {key: "r", isInside: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			perform(t, Config{}, func(t *testing.T, p *play) {
				p.join(room)
				last := bob(room.ID, 1, "lunch?")
				p.in.put(last)
				if c.isInside {
					last = by(bob(room.ID, 2, "at noon"), "bob", event.KindMessage, last.ID())
					last.InThread = true
					p.in.put(last)
					require.Contains(t, p.screen(), "In thread: bob: lunch?")
				}
				require.Contains(t, p.screen(), last.Text)
				p.keys("tab", c.key)
				p.enter("yes")
				p.enter("and now to all")
				p.look(func(*model) {
					require.Len(t, p.posts, 2)
					require.Equal(t, last.ID(), p.posts[0].Ref)
					require.Equal(t, c.want, p.posts[0].InThread)
					require.False(t, p.posts[1].InThread)
				})
			})
		})
	}
}

func TestOneKeyFollowsAndUnfollowsAThread(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.in.put(bob(room.ID, 1, "lunch?"))
		require.Contains(t, p.screen(), "lunch?")
		p.keys("tab", "f")
		require.Contains(t, p.screen(), "You'll be notified")
		p.keys("f")
		require.Contains(t, p.screen(), "You won't be notified")
	})
}
