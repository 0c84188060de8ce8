package shapedtest

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// streamed is how many messages stream sends.
const streamed = 2000

// stream sends 100 KB of text per second for 40 s.
func (c chat) stream(t *testing.T) {
	var sending sync.WaitGroup
	ticks := time.Tick(20 * time.Millisecond)
	for i := range streamed {
		<-ticks
		sending.Go(func() {
			message := wire.Send{Conv: c.rooms[i%len(c.rooms)], Kind: event.KindMessage, Text: strings.Repeat(".", 2000)}
			_, err := c.ann.Send(t.Context(), message)
			assert.NoError(t, err)
		})
	}
	sending.Wait()
}

// problems returns what parley status lists under ATTENTION.
func (r *region) problems(t *testing.T) string {
	s, err := (&admin.Client{URL: "http://" + r.nodes[0].Admin}).Status(t.Context())
	require.NoError(t, err)
	return fmt.Sprint(status.Problems(&s))
}

// report returns the SLO report's page.
func (r *region) report(t *testing.T) string {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+r.nodes[0].Admin+"/slo/report", nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()

	page, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return string(page)
}

// untilSays returns the first text that matches a pattern.
func untilSays(t *testing.T, read func(*testing.T) string, pattern string) (text string) {
	t.Helper()
	parleytest.Until(t, func() string {
		text = read(t)
		if regexp.MustCompile(pattern).MatchString(text) {
			return ""
		}
		return fmt.Sprintf("%q isn't in: %.2000s", pattern, text)
	})
	return text
}

func TestALossyLinkIsNamedAndStaysFastWithBBR(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	for _, hasBBR := range []bool{true, false} {
		t.Run(fmt.Sprint("bbr=", hasBBR), func(t *testing.T) {
			asRouter(t, func() { crossLossyLink(t, hasBBR) })
		})
	}
}

// crossLossyLink streams over a link with a 200 ms round trip and 2% loss. The path through cc is clean, and longer.
func crossLossyLink(t *testing.T, hasBBR bool) {
	wires := func(regions []*region) {
		aa, bb, cc := regions[0], regions[1], regions[2]
		aa.wireTo(t, bb.site, 100*time.Millisecond, 2)
		aa.wireTo(t, cc.site, 60*time.Millisecond, 0)
		bb.wireTo(t, cc.site, 60*time.Millisecond, 0)
	}
	regions := layout{regions: 3, voters: 1, hasBBR: hasBBR, hasTLS: true, connect: wires}.start(t)
	aa, bb := regions[0], regions[1]
	c := openChat(t, aa, bb)
	c.stream(t)

	for _, r := range []*region{aa, bb} {
		problems := untilSays(t, r.problems, `\{(aa|bb) the direct link loses up to \d+% of the packets from aa-1`)
		t.Log(r.name, problems)
		assert.Equal(t, !hasBBR, strings.Contains(problems, "BBR is unavailable on aa-1"))
		assert.NotRegexp(t, `\{(aa|bb) the link is congested|\{cc the direct link loses`, problems)
	}
	untilSays(t, aa.report, "link (aa to bb|between aa and bb) losing packets")

	until(t, "ben lacks messages", func() bool { return c.ben.received.Load() == streamed })
	delays := slices.Sorted(slices.Values(c.ben.delays))
	t.Logf("median %v, p99 %v", delays[streamed/2], delays[streamed*99/100])
	if hasBBR {
		assert.Less(t, delays[streamed/2], time.Second)
	}
}

func TestAVoterThatLosesPacketsIsNamed(t *testing.T) {
	slowtest.Mark(t, "check-narrow")
	asRouter(t, func() {
		aa := layout{regions: 2, voters: 3, hasBBR: true}.start(t)[0]
		c := openChat(t, aa, aa)
		aa.loseOfGroup(t, firstGroup+2, 10)
		c.stream(t)

		t.Log(untilSays(t, aa.problems, `\{aa-3 up to \d+% of the packets to or from this node`))
		untilSays(t, aa.report, "node aa-3 losing packets")
	})
}
