package roomname

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// Lister lists the user's conversations, as a client does.
type Lister interface {
	List(context.Context, wire.List) (*wire.Conversations, error)
}

// Resolve returns the ID of the user's room for a text such as #plans. It returns a text without the # unchanged.
func Resolve(ctx context.Context, client Lister, text string) (string, error) {
	if !strings.HasPrefix(text, "#") {
		return text, nil
	}

	name := fold.Name(text)
	if name == "" {
		return "", errors.New("no name: want a room such as #general")
	}

	var ids []string
	for next := (wire.List{Limit: wire.MaxPage}); ; {
		page, err := client.List(ctx, next)
		if err != nil {
			return "", err
		}

		for _, c := range page.Conversations {
			if c.Kind == event.ConvRoom && fold.Name(c.Name) == name && !slices.Contains(ids, c.ID.String()) {
				ids = append(ids, c.ID.String())
			}
			next.After = c.ID
		}
		if !page.More || len(page.Conversations) == 0 {
			break
		}
	}

	switch len(ids) {
	case 0:
		return "", errors.New("none of your rooms has this name: check the spelling, or join the room first")
	case 1:
		return ids[0], nil
	}
	return "", fmt.Errorf("%d of your rooms have this name: use one of their IDs: %s",
		len(ids), strings.Join(ids, ", "))
}
