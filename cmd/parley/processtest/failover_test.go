package processtest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cmd/internal/admin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// A region is cut off from all others. Its users who are connected elsewhere are served by the standby, those who are
// connected there by their own region. When the links are back, all have all messages, and the users return. They find the
// same messages at home and at the standby, also those from before they joined.
func TestStandbyServesTheUsersOfACutOffRegion(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--nodes", "1", "--wan", "2ms", "--standby", "us-east=eu-west")
	d.connect(0, "ada").Close() // so that her home is us-east
	phone, laptop, cyd := d.connect(0, "ada"), d.connect(1, "ada"), d.connect(2, "cyd")
	direct, err := laptop.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{"cyd"}})
	require.NoError(t, err)
	laptop.say(direct.ID, "before")
	cyd.waitFor(direct.ID, 2)
	room, err := cyd.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "plans"})
	require.NoError(t, err)
	cyd.say(room.ID, "long before")
	require.NoError(t, cyd.Add(t.Context(), room.ID, "ada"))
	phone.finds("before", "before", "long before")
	require.NoError(t, cyd.Watch(t.Context(), "ada"))
	status := func(region int) admin.Status {
		s, err := adminAt(d.Regions[region].Nodes[0].Admin).Status(t.Context())
		require.NoError(t, err)
		return s
	}
	until(t, func() string {
		home, standby := status(0), status(1)
		if p := home.Standby; p == nil || p.Prepared < p.Users || len(standby.Failovers) != 1 {
			return fmt.Sprintf("%+v %+v", p, standby.Failovers)
		}
		return ""
	})

	others := []string{"eu-west", "ap-south"}
	for _, other := range others {
		d.admin(admin.WANChange{From: "us-east", To: other, Cut: true})
	}
	laptop.say(direct.ID, "from the standby") // waits until it takes over
	require.True(t, status(1).Failovers[0].Active)
	laptop.finds("before", "before", "long before")
	cyd.waitFor(direct.ID, 3)
	cyd.sees("ada", wire.Online)
	phone.say(direct.ID, "from the cut-off region")

	for _, other := range others {
		d.admin(admin.WANChange{From: "us-east", To: other, Reset: true})
	}
	for _, p := range []*testUser{phone, laptop, cyd} {
		var texts []string
		for _, e := range p.waitFor(direct.ID, 4) {
			texts = append(texts, e.Text)
		}
		slices.Sort(texts[1:])
		require.Equal(t, []string{"before", "from the cut-off region", "from the standby"}, texts[1:])
	}
	until(t, func() string {
		if s := status(1); s.Failovers[0].Active || s.Nodes[0].Sessions > 0 {
			return fmt.Sprintf("%+v, %d sessions", s.Failovers, s.Nodes[0].Sessions)
		}
		return ""
	})
	laptop.say(direct.ID, "back at home")
	cyd.waitFor(direct.ID, 5)
	for _, p := range []*testUser{phone, laptop, cyd} {
		p.finds("before", "before", "long before")
		p.finds("from:ada region", "from the cut-off region")
		p.finds("standby", "from the standby")
	}

	held := parley(t, "admin", "failover", "--admin", d.Regions[1].Nodes[0].Admin, "--region", "us-east")
	require.Zero(t, held.Code, held.Errors)
	until(t, func() string {
		if s := status(0); s.ServedBy != "eu-west" {
			return fmt.Sprintf("the home region says that its users are served by %q", s.ServedBy)
		}
		return ""
	})
}

// finds waits until a search has a complete result with these messages.
func (p *testUser) finds(query string, want ...string) {
	p.t.Helper()
	until(p.t, func() string {
		found, err := p.Search(p.t.Context(), wire.Search{Query: query, Limit: 50})
		if err != nil {
			return err.Error()
		}
		var texts []string
		for _, m := range found.Results {
			texts = append(texts, m.Event.Text)
		}
		if slices.Sort(texts); found.Incomplete || !slices.Equal(texts, want) {
			return fmt.Sprintf("%s: %q, incomplete: %v", query, texts, found.Incomplete)
		}
		return ""
	})
}
