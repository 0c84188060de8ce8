package importer

import (
	"context"
	"fmt"
	"maps"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// joinedPage is how many of a user's conversations are listed at a time.
const joinedPage = 1000

var (
	findGroupsStep = newStep("import-find-groups", reads, (*Importer).findGroups)
	groupsHereCall = regioncall.DeclareJSON("imported-groups", (*Importer).groupsHere, regionsTimeout)
)

// Groups has the IDs of groups with imported history, by the key of their first imported message.
type Groups map[string]string

// FindGroups asks all regions for the imported groups of a user.
func (s *Session) FindGroups(ctx context.Context, user string) (Groups, error) {
	return take(ctx, s, findGroupsStep, "", user)
}

func (im *Importer) findGroups(ctx context.Context, user string) (Groups, error) {
	all := make(Groups)
	for _, a := range groupsHereCall.Everywhere(ctx, im, user) {
		if a.Err != nil {
			return nil, fmt.Errorf("%s: %w", a.From, a.Err)
		}
		maps.Copy(all, a.Value)
	}
	return all, nil
}

func (im *Importer) groupsHere(ctx context.Context, user string) (Groups, error) {
	found := make(Groups)
	for _, sh := range im.Region.Shards() {
		if err := found.addFrom(ctx, sh, user); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// addFrom adds a user's imported groups in a shard.
func (g Groups) addFrom(ctx context.Context, sh shard.Shard, user string) error {
	for after := (event.Conv{}); ; {
		page, err := sh.JoinedConversations(ctx, user, after, joinedPage)
		if err != nil || len(page) == 0 {
			return err
		}

		for _, conv := range page {
			if !conv.IsGroup() {
				continue
			}
			c, err := sh.ConversationSnapshot(ctx, conv)
			if err != nil {
				return err
			}
			if key := c.GetImported().GetFirstKey(); key != "" {
				g[key] = conv.String()
			}
		}

		after = page[len(page)-1]
	}
}
