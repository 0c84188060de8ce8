package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/share"
)

const (
	// defaultDownloads is the default of Files.Downloads.
	defaultDownloads = 1024
	// downloadWait is how long a download waits for its turn.
	downloadWait = 15 * time.Second
	// yieldAfter is how long a download may be blocked by its client while another download waits for a slot. A player
	// that has paused for longer continues with a range request.
	yieldAfter = 5 * time.Second
	// hurryAfter is how long a download waits for a slot before it ends the optional wait of another.
	hurryAfter = 10 * time.Second
	// maxRanges bounds the byte ranges of a download. Each is a request to the bucket or to another region.
	maxRanges = 8
)

// downloads bounds the files that are open for clients. A download has no token, so each address may use a quarter
// of the slots. Many users can share an address, for example behind a CDN: stalled downloads therefore yield to waiting
// ones.
type downloads struct {
	places *share.Pool

	mu     sync.Mutex
	active map[*download]struct{}
}

// download is a http.ResponseWriter with a deadline for each piece of a file. No deadline applies while it waits for
// the bucket or another region, which have their own limits.
type download struct {
	http.ResponseWriter
	all       *downloads
	address   string // its key in places
	timeout   time.Duration
	requested time.Time

	writingSince time.Time          // zero between two writes; guarded by downloads.mu
	hurry        context.CancelFunc // set during an optional wait; guarded by downloads.mu
}

func newDownloads(f Files) *downloads {
	size := cmp.Or(f.Downloads, defaultDownloads)
	return &downloads{places: share.NewPool(size, max(size/4, 1)), active: make(map[*download]struct{})}
}

// begin waits until another file may be opened, and returns nil if that takes too long. Otherwise the caller must call
// end. timeout is how long the client may read nothing.
func (a *downloads) begin(w http.ResponseWriter, r *http.Request, timeout time.Duration) *download {
	from, _ := netip.ParseAddrPort(r.RemoteAddr) // clients without an address count as one address
	address := hex.EncodeToString(transport.AddressGroup(from.Addr()).Addr().AsSlice())
	d := &download{ResponseWriter: w, all: a, address: address, timeout: timeout, requested: time.Now()}

	if shortage := a.places.TryAcquire(d.address); shortage != nil {
		isFull := errors.Is(shortage, share.ErrPoolFull)
		endStalled := func() { a.endStalled(d.address, isFull) }
		endStalled()
		defer time.AfterFunc(yieldAfter, endStalled).Stop() // for downloads that have only just stalled
		defer time.AfterFunc(2*yieldAfter, endStalled).Stop()
		defer time.AfterFunc(hurryAfter, func() { a.hurryOne(d.address, isFull) }).Stop()

		ctx, cancel := context.WithTimeout(r.Context(), downloadWait)
		defer cancel()
		if a.places.Acquire(ctx, d.address) != nil {
			return nil
		}
	}

	d.setDeadline(time.Time{})
	a.mu.Lock()
	defer a.mu.Unlock()
	a.active[d] = struct{}{}
	return d
}

// endStalled ends the downloads of an address, or of all addresses, that have been blocked for yieldAfter.
func (a *downloads) endStalled(address string, ofAll bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for d := range a.active {
		if (ofAll || d.address == address) && !d.writingSince.IsZero() && time.Since(d.writingSince) >= yieldAfter {
			d.setDeadline(time.Now())
		}
	}
}

// hurryOne ends the optional wait of one download of an address, or of any address, so that its slot is soon free.
func (a *downloads) hurryOne(address string, ofAll bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for d := range a.active {
		if (ofAll || d.address == address) && d.hurry != nil {
			d.hurry()
			d.hurry = nil
			return
		}
	}
}

// optionalWait returns a context for something that the download can do without, such as a thumbnail. The context ends
// early if another download is about to be refused. The caller must call stop.
func (d *download) optionalWait(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	d.setHurry(cancel)
	if time.Since(d.requested) >= hurryAfter { // its slot may have been freed for those that still wait
		cancel()
	}

	return ctx, func() {
		d.setHurry(nil)
		cancel()
	}
}

func (d *download) setHurry(hurry context.CancelFunc) {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	d.hurry = hurry
}

func (d *download) end() {
	d.all.mu.Lock()
	delete(d.all.active, d)
	d.all.mu.Unlock()
	d.all.places.Release(d.address)
	d.setDeadline(time.Now().Add(d.timeout)) // for what the server has buffered
}

// Write implements http.ResponseWriter.
func (d *download) Write(piece []byte) (int, error) {
	now := time.Now()
	d.setDeadline(now.Add(d.timeout))
	defer d.setDeadline(time.Time{})
	d.setWritingSince(now)
	defer d.setWritingSince(time.Time{})
	return d.ResponseWriter.Write(piece)
}

func (d *download) setDeadline(t time.Time) {
	_ = http.NewResponseController(d.ResponseWriter).SetWriteDeadline(t) // fails only on a broken connection
}

func (d *download) setWritingSince(t time.Time) {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	d.writingSince = t
}
