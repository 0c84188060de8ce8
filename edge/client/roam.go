package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
)

// errMoving is the reason for ending a connection to connect to a nearer region.
var errMoving = errors.New("switching to a closer region")

// location is the answer of /v1/locate.
type location struct {
	Region  string     `json:"region"` // the one that answers
	Regions []distance `json:"regions"`
}

// distance is a region, with its round-trip time from the region that responds.
type distance struct {
	wire.Place
	RTTMS       float64 `json:"rtt_ms"` // in milliseconds; 0 if unknown
	Unreachable bool    `json:"unreachable"`
}

// probes is how many round trips are measured for a distance. The shortest counts.
const probes = 3

// sameDistance is the difference up to which two round trips count as equal. It is well below what
// wire.IsClearlyShorter requires, so a client that has returned home doesn't leave again.
const sameDistance = 10 * time.Millisecond

// reportTimeout is how long a move waits for the server's answer to the distances.
const reportTimeout = 5 * time.Second

// roam fetches the list of regions, and ends the connection if findNearer finds a better one. It checks this once on a
// connection to one of the configured URLs, and repeatedly on others. url is the connection's URL.
func (l *connection) roam(url string, welcome *wire.Welcome) {
	c := l.c
	better := welcome.Better
	web := &http.Client{Timeout: handshakeTimeout, Transport: httpTransport(&c.cfg)}
	defer web.CloseIdleConnections()

	var nodeLocation location
	if err := l.get(web, url, "/v1/locate", &nodeLocation); err == nil && len(nodeLocation.Regions) > 0 {
		places := make([]wire.Place, len(nodeLocation.Regions))
		for i, r := range nodeLocation.Regions {
			places[i] = r.Place
		}
		c.endpoints.setRegions(nodeLocation.Region, places)
	}

	for {
		if better == nil { // otherwise clients of the same network have measured the distances
			select {
			case <-time.After(c.endpoints.checkDelay()):
			case <-l.ctx.Done():
				return
			}
		}
		better = nil

		if nearer := l.findNearer(web, url, nodeLocation, welcome); nearer != "" {
			l.moveWhenIdle(nearer)
			return
		}
		if _, isRoaming := c.endpoints.current(); !isRoaming {
			return
		}
	}
}

// moveWhenIdle ends the connection for a move, at a moment when no request would fail because of that. There is no
// deadline, since the connection works and a response can take minutes on a slow link.
func (l *connection) moveWhenIdle(url string) {
	l.cancelWhenIdle(errMoving)
	if errors.Is(context.Cause(l.ctx), errMoving) { // a failure meanwhile must count against the present URL
		l.c.endpoints.moveTo(url)
	}
}

// findNearer measures the distances to other regions, and reports them to the server. It returns the URL of the nearest
// one if that is clearly nearer than the current region, and otherwise "". A client that has left the configured URLs
// prefers its home region if that is no farther away, because every other region only relays its frames there.
func (l *connection) findNearer(web *http.Client, url string, nodeLocation location, welcome *wire.Welcome) string {
	current := l.distance(web, url, readyPath)
	nearest := ""
	shortest := current
	known := map[string]bool{url: true} // URLs that need no measurement
	measure := func(other string) time.Duration {
		known[other] = true
		d := l.distance(web, other, inServicePath)
		if wire.IsClearlyShorter(d, current) && d < shortest {
			nearest = other
			shortest = d
		}
		return d
	}

	measured := make(map[string]float64)
	for _, r := range nodeLocation.Regions {
		at, err := endpoints([]string{r.URL})
		if err != nil || r.Name == nodeLocation.Region || r.Unreachable || known[at[0]] ||
			!canBeNearer(r.RTTMS, current) {
			continue
		}
		if d := measure(at[0]); d != unreachable {
			measured[r.Name] = milliseconds(d)
		}
	}

	home := ""
	toHome := unreachable
	if _, isRoaming := l.c.endpoints.current(); isRoaming {
		for _, own := range l.c.endpoints.configured {
			if !known[own] {
				measure(own)
			}
		}
		if welcome.Region != welcome.Home {
			home, toHome = l.findHome(web, welcome.Home, nodeLocation.Regions, shortest+sameDistance)
		}
	}

	// The client's own network may have been slow at first. That must neither cause a move nor be reported to the
	// server.
	if nearest != "" || home != "" {
		current = min(current, l.distance(web, url, readyPath))
	}
	if nodeLocation.Region != "" && current != unreachable {
		measured[nodeLocation.Region] = milliseconds(current)
		l.reportDistances(measured)
	}

	switch {
	case home != "" && toHome <= current+sameDistance:
		return home
	case wire.IsClearlyShorter(shortest, current):
		return nearest
	}
	return ""
}

// findHome returns a URL of the home region that is ready and within a distance, or "", and its distance. It prefers
// the configured URLs.
func (l *connection) findHome(
	web *http.Client, home string, regions []distance, within time.Duration,
) (string, time.Duration) {
	var urls []string
	for _, own := range l.c.endpoints.configured {
		var at location
		if l.get(web, own, "/v1/locate", &at) == nil && at.Region == home {
			urls = append(urls, own)
		}
	}
	for _, r := range regions {
		if at, err := endpoints([]string{r.URL}); err == nil && r.Name == home && !slices.Contains(urls, at[0]) {
			urls = append(urls, at[0])
		}
	}

	for _, url := range urls {
		if d := l.distance(web, url, inServicePath); d != unreachable && d <= within {
			return url, d
		}
	}
	return "", unreachable
}

// canBeNearer reports whether a region may be clearly nearer to the client than the current one, whose distance is
// current. between is the distance between the two regions in milliseconds, or 0 if unknown. By the triangle
// inequality, the client's distance to the other region is roughly at least between minus current.
func canBeNearer(between float64, current time.Duration) bool {
	least := time.Duration(between*float64(time.Millisecond)) - current
	return wire.IsClearlyShorter(max(least, 0), current)
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// reportDistances tells the server the distances, in milliseconds by region. It waits for the answer, for reportTimeout
// at most.
func (l *connection) reportDistances(measured map[string]float64) {
	c := l.c
	c.mu.Lock()
	away := c.isAway
	c.mu.Unlock()

	answered := make(chan struct{})
	f := &wire.Ping{ID: c.newID(), RTT: measured, Away: away}
	c.putUnbounded(&request{
		id:          f.ID,
		msg:         wire.AppendClient(nil, f),
		isThrottled: true,
		answer:      func(wire.ServerFrame, error) { close(answered) },
	})

	select {
	case <-answered:
	case <-time.After(reportTimeout):
	case <-l.ctx.Done():
	}
}

// unreachable is the distance to a node that is not ready.
const unreachable = time.Hour

// A node that is ready keeps its clients, but only one in service should get others.
const readyPath, inServicePath = "/readyz", "/readyz?dns"

// distance returns the round trip to a node, if it passes the check at a path.
func (l *connection) distance(web *http.Client, url, path string) time.Duration {
	// The first request establishes the connection, so that each further request measures one round trip.
	if l.get(web, url, path, nil) != nil {
		return unreachable
	}

	shortest := unreachable
	for range probes {
		start := time.Now()
		if l.get(web, url, path, nil) != nil {
			return unreachable
		}
		shortest = min(shortest, time.Since(start))
	}
	return shortest
}

// get sends an HTTP request to the node of a WebSocket URL.
func (l *connection) get(web *http.Client, url, path string, answer any) error {
	url = "http" + strings.TrimSuffix(strings.TrimPrefix(url, "ws"), "/v1/ws") + path
	q, err := http.NewRequestWithContext(l.ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}

	a, err := web.Do(q)
	if err != nil {
		return err
	}
	defer a.Body.Close()

	text, err := io.ReadAll(io.LimitReader(a.Body, 1<<20))
	if err == nil && a.StatusCode != http.StatusOK {
		err = fmt.Errorf("HTTP %s", a.Status)
	}
	if err != nil || answer == nil {
		return err
	}
	return json.Unmarshal(text, answer)
}
