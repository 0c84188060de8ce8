package turn

import (
	"context"
	"fmt"
	"maps"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/pion/stun/v4"
)

// A relay asks whether the token behind credentials was revoked when they are used: before it allocates, and regularly
// while packets flow. If it gets no answer, it accepts them, so that an outage ends no call.

const (
	// allocationVerdictLife is how long an answer suffices for new allocations. It outlasts a client's retransmission.
	allocationVerdictLife = 3 * time.Second
	// packetVerdictLife is how long an answer suffices for packets.
	packetVerdictLife = 30 * time.Second
	// askTimeout bounds the wait for an answer. Clients give up on an allocation after about 8 s.
	askTimeout = 2 * time.Second
)

// holder is the user of credentials, with one of their tokens. A nil holder stands for credentials without a ticket,
// which 1.3.0 issues, and is never revoked.
type holder struct {
	id     string // pion's user ID: the pseudonym, a slash, and when the token was issued
	ticket ticket
	sealed string
	all    *holders

	mu         sync.Mutex
	isRevoked  bool
	answeredAt time.Time
	answered   chan struct{} // closed when the answer arrives; nil unless one is awaited
}

// pseudonymIn returns the pseudonym in one of pion's user IDs.
func pseudonymIn(id string) string {
	name, _, _ := strings.Cut(id, "/")
	return name
}

// holders has the holders of the credentials that a relay has recently seen.
type holders struct {
	rules func() *rules
	ask   asker

	mu      sync.Mutex
	byID    map[string]*holder
	sweptAt time.Time
}

// of returns the holder of the credentials with a TURN username, or nil.
func (hs *holders) of(username string) *holder {
	rules, sealed := hs.rules(), ticketIn(username)
	t, ok := rules.open(sealed)
	if !ok {
		return nil
	}
	id := fmt.Sprintf("%s/%d", pseudonym(rules.secret, t.user), t.issued)

	hs.mu.Lock()
	defer hs.mu.Unlock()
	if time.Since(hs.sweptAt) > packetVerdictLife {
		hs.sweptAt = time.Now()
		maps.DeleteFunc(hs.byID, func(_ string, h *holder) bool { return h.isIdle() })
	}

	if hs.byID[id] == nil {
		hs.byID[id] = &holder{id: id, ticket: t, sealed: sealed, all: hs}
	}
	return hs.byID[id]
}

// find returns the holder that has just authenticated with one of pion's user IDs, or nil.
func (hs *holders) find(id string) *holder {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.byID[id]
}

// isIdle reports whether a holder's credentials haven't been used lately. An allocation keeps its holder anyway.
func (h *holder) isIdle() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.answered == nil && time.Since(h.answeredAt) > 2*packetVerdictLife
}

// verdict returns the latest answer without waiting. If that is older than life, it asks again, and also returns a
// channel that is closed when the new answer has arrived. A revocation is final.
func (h *holder) verdict(life time.Duration) (isRevoked bool, answered <-chan struct{}) {
	if h == nil {
		return false, nil
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isRevoked || time.Since(h.answeredAt) < life {
		return h.isRevoked, nil
	}

	if h.answered == nil {
		h.answered = make(chan struct{})
		go h.refresh() // ends within askTimeout
	}
	return false, h.answered
}

func (h *holder) refresh() {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	isRevoked, err := h.all.ask(ctx, h.ticket, h.sealed)

	h.mu.Lock()
	defer h.mu.Unlock()
	h.isRevoked = isRevoked && err == nil
	h.answeredAt = time.Now()
	close(h.answered)
	h.answered = nil
}

// awaitVerdict returns once a holder has an answer that suffices for a new allocation.
func (h *holder) awaitVerdict() {
	if _, answered := h.verdict(allocationVerdictLife); answered != nil {
		<-answered
	}
}

// vettingListener is a relay's UDP listener. One goroutine serves all of its clients, and so must not wait for an
// answer. It drops a request for an allocation instead, which the client repeats.
type vettingListener struct {
	net.PacketConn

	holders *holders
}

// ReadFrom returns the next packet that can be handled at once.
func (l vettingListener) ReadFrom(packet []byte) (int, net.Addr, error) {
	for {
		n, from, err := l.PacketConn.ReadFrom(packet)
		if err != nil {
			return n, from, err
		}
		if !l.awaitsVerdict(packet[:n]) {
			return n, from, nil
		}
	}
}

// awaitsVerdict reports whether a packet asks for an allocation for a holder without a recent answer.
func (l vettingListener) awaitsVerdict(packet []byte) bool {
	if !stun.IsMessage(packet) {
		return false
	}

	m := stun.Message{Raw: packet}
	var username stun.Username
	if m.Decode() != nil || m.Type.Method != stun.MethodAllocate || username.GetFrom(&m) != nil {
		return false
	}
	_, answered := l.holders.of(username.String()).verdict(allocationVerdictLife)
	return answered != nil
}
