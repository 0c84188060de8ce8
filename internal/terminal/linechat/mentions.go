package linechat

import (
	"context"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/mention"
)

const (
	// membersTimeout is how long a message waits for the names of the members.
	membersTimeout = 3 * time.Second
	// membersLifetime is how long those names are reused, so that a long input doesn't request them for each line.
	membersLifetime = time.Minute
)

// mentionsIn returns whom a line mentions. A username needs no request, but "@Alex Kim" must not mention alex, so such
// a line is compared with the names of the members. That isn't done with --json, which would print the responses.
func (c *Chat) mentionsIn(ctx context.Context, line string) []string {
	if c.cfg.Frames || !mention.HasFullName(line) {
		return client.Mentions(line)
	}

	if time.Since(c.membersFetchedAt) > membersLifetime {
		c.members = c.fetchMembers(ctx)
		c.membersFetchedAt = time.Now()
	}
	return client.Mentions(c.members.WithUsernames(line))
}

// fetchMembers returns the first page of members. After an error it returns what it has, which leaves more names in
// doubt.
func (c *Chat) fetchMembers(ctx context.Context) (members mention.People) {
	ctx, cancel := context.WithTimeout(ctx, membersTimeout)
	defer cancel()

	page, err := c.client.Members(ctx, wire.Members{Conv: c.to, Limit: wire.MaxUsers})
	if err != nil {
		return members
	}
	for _, m := range page.Members {
		members.Users = append(members.Users, m.User)
	}

	profiles, err := c.client.Profiles(ctx, members.Users...)
	if err != nil {
		return members
	}
	members.Profiles = make(map[string]wire.Profile, len(profiles))
	for _, p := range profiles {
		members.Profiles[p.User] = p
	}

	members.AreAll = !page.More
	return members
}
