package processtest

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/server/status"
)

// sign is an indication of a fault that an operator can see.
type sign struct {
	where string // alert, /readyz, status or log
	text  string
	after time.Duration // time since the start of the incident
}

// watcher collects signs from all places where an operator would look, until it is stopped.
type watcher struct {
	began  time.Time
	mu     sync.Mutex
	signs  []sign          // guarded by mu
	known  map[string]bool // guarded by mu
	cancel context.CancelFunc
	asking sync.WaitGroup
}

// watch starts a watcher. Signs that exist already are ignored.
func (s *stage) watch(p *monitor) *watcher {
	ctx, cancel := context.WithCancel(s.t.Context())
	w := &watcher{cancel: cancel, known: make(map[string]bool)}
	looks := []func(context.Context) []sign{p.firing, s.logged}
	for i := range s.nodes {
		if s.nodes[i].process != nil {
			looks = append(looks, func(ctx context.Context) []sign { return s.readyz(ctx, i) })
		}
	}
	for _, i := range []int{0, 1} { // one of these nodes may be the one that fails
		looks = append(looks, func(ctx context.Context) []sign { return s.status(ctx, i) })
	}
	for _, look := range looks {
		for _, was := range look(ctx) {
			w.known[was.where+was.text] = true
		}
	}
	w.began = time.Now()
	for _, look := range looks {
		w.asking.Go(func() {
			for ctx.Err() == nil {
				w.note(look(ctx))
				select {
				case <-time.After(200 * time.Millisecond):
				case <-ctx.Done():
				}
			}
		})
	}
	return w
}

func (w *watcher) note(all []sign) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range all {
		if !w.known[s.where+s.text] {
			w.known[s.where+s.text] = true
			s.after = time.Since(w.began)
			w.signs = append(w.signs, s)
		}
	}
}

// seen returns the signs so far, in order of time.
func (w *watcher) seen() []sign {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.signs)
}

func (w *watcher) end() {
	w.cancel()
	w.asking.Wait()
}

// readyz checks a node like a load balancer.
func (s *stage) readyz(ctx context.Context, i int) []sign {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.address(0, i)+"/readyz", nil)
	if err != nil {
		return nil
	}
	name := s.nodes[i].name
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return []sign{{where: "/readyz", text: name + ": no answer"}}
	}
	defer func() { _ = r.Body.Close() }()
	if r.StatusCode == http.StatusOK {
		return nil
	}
	body, _ := io.ReadAll(r.Body)
	return []sign{{where: "/readyz", text: name + ": " + strings.TrimSpace(string(body))}}
}

// status returns the problems in parley status.
func (s *stage) status(ctx context.Context, i int) []sign {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // as long as parley status waits
	defer cancel()
	at, err := adminAt(s.admin(i)).Status(ctx)
	if err != nil {
		return nil // an operator would ask another node
	}
	var all []sign
	for _, p := range status.Problems(&at) {
		all = append(all, sign{where: "status", text: p.Where + ": " + p.What})
	}
	return all
}

// logged returns the warnings and errors of all nodes, without parts that vary.
func (s *stage) logged(context.Context) []sign {
	var all []sign
	for _, n := range s.nodes {
		if n.log == nil {
			continue
		}
		for line := range strings.Lines(n.log.String()) {
			if _, text, found := strings.Cut(line, " level="); found && (strings.HasPrefix(text, "WARN") || strings.HasPrefix(text, "ERROR")) {
				all = append(all, sign{where: "log", text: n.name + ": " + strings.TrimSpace(text)})
			}
		}
	}
	return all
}
