package client

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestFindProfilesReportsAnIncompleteResult(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		go func() { p.send(&wire.Profiles{Re: (<-p.frames).RequestID(), Incomplete: true}) }()
		found, err := c.FindProfiles(t.Context(), wire.Find{Text: "a"})
		require.NoError(t, err)
		require.True(t, found.Incomplete)
	})
}
