package importer

import (
	"context"
	"fmt"
	"maps"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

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
	return sh.EachJoined(ctx, user, func(conv event.Conv) error {
		if !conv.IsGroup() {
			return nil
		}
		c, err := sh.ConversationSnapshot(ctx, conv)
		if key := c.GetImported().GetFirstKey(); key != "" {
			g[key] = conv.String()
		}
		return err
	})
}
