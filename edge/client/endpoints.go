package client

import (
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/wire"
)

const (
	// maxTries is how often the client tries each configured URL before other regions, because a node may only be
	// restarting. After it has tried all regions without success, it tries each URL once in a round, because a standby
	// may take over soon.
	maxTries = 2
	// minCheckDelay is how long a client waits before it checks whether another region is nearer. The delay doubles, up
	// to maxCheckDelay, after each move that did not last.
	minCheckDelay, maxCheckDelay = 10 * time.Second, 5 * time.Minute
)

// endpointList selects the next URL to connect to: the configured ones, and if none of them answers, the URLs of the
// regions that a server has named. All are WebSocket URLs. It is safe for concurrent use.
type endpointList struct {
	configured []string

	mu     sync.Mutex
	others []string
	next   int           // position in a round: maxTries times through configured, and then through others
	wait   time.Duration // see checkDelay
	// hasTriedAll means that no URL has answered with a welcome since the latest session.
	hasTriedAll bool
	// hasMoved means that the client has selected another region because it is nearer, not because none of configured
	// answers.
	hasMoved bool
}

func newEndpointList(own []string) *endpointList {
	return &endpointList{configured: own, wait: minCheckDelay}
}

// current returns the URL to connect to, and whether it belongs to another region.
func (l *endpointList) current() (url string, isRoaming bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.currentLocked()
}

func (l *endpointList) currentLocked() (url string, isRoaming bool) {
	if i := l.next - maxTries*len(l.configured); i >= 0 {
		return l.others[i], true
	}
	return l.configured[l.next%len(l.configured)], false
}

// recordFailure records an attempt without a welcome. It reports whether the client has tried all URLs of a round, and
// should wait longer. The first rounds cover only the configured URLs, and later rounds cover all URLs.
func (l *endpointList) recordFailure() (isRoundOver bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.hasMoved = false
	own := maxTries * len(l.configured)
	l.next = (l.next + 1) % (own + len(l.others))

	switch {
	case l.next == 0:
		l.hasTriedAll = len(l.others) > 0
		return true
	case l.hasTriedAll && l.next <= own:
		if l.next == len(l.configured) {
			l.next = own
		}
		return false
	}
	return l.next <= own && l.next%len(l.configured) == 0
}

// recordConnection records how long a connection with a welcome has lasted.
func (l *endpointList) recordConnection(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.hasTriedAll = false
	if _, isRoaming := l.currentLocked(); !isRoaming {
		l.next %= len(l.configured)
		if d >= minCheckDelay {
			l.wait = minCheckDelay
		}
	}
}

// skipNode selects the next configured URL after a session, unless the client is in another region.
func (l *endpointList) skipNode() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, isRoaming := l.currentLocked(); !isRoaming {
		l.next = (l.next + 1) % len(l.configured)
	}
}

// leaveRegion selects a URL after a session in a region that is being taken out of service: the configured ones if the
// client was elsewhere, and otherwise the first of the other regions.
func (l *endpointList) leaveRegion() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.hasMoved = false
	if _, isRoaming := l.currentLocked(); isRoaming || len(l.others) == 0 {
		l.next = 0
	} else {
		l.next = maxTries * len(l.configured)
	}
}

// moveTo selects a URL for the next connection, because it is nearer: a configured URL, or another region's.
func (l *endpointList) moveTo(url string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.wait = min(2*l.wait, maxCheckDelay)
	i := slices.Index(l.others, url)
	l.hasMoved = i >= 0
	if l.hasMoved {
		l.next = maxTries*len(l.configured) + i
	} else {
		l.next = max(slices.Index(l.configured, url), 0)
	}
}

// checkDelay returns how long to wait before checking whether another region is nearer.
func (l *endpointList) checkDelay() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.hasMoved {
		return maxCheckDelay
	}
	return l.wait
}

// setRegions sets the regions that a server has named. The one that serves this client is tried first, because it is
// the nearest known one.
func (l *endpointList) setRegions(currentRegion string, regions []wire.Place) {
	var others []string
	for _, r := range regions {
		url, err := endpoints([]string{r.URL})
		if err != nil || slices.Contains(l.configured, url[0]) {
			continue
		}
		if r.Name == currentRegion {
			others = slices.Insert(others, 0, url[0])
		} else {
			others = append(others, url[0])
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if url, isRoaming := l.currentLocked(); isRoaming {
		i := slices.Index(others, url)
		if i < 0 {
			i = len(others)
			others = append(others, url)
		}
		l.next = maxTries*len(l.configured) + i
	}
	l.others = others
}
