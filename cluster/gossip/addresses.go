package gossip

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/atomicfile"
)

// keepAddress is how long the address of a node that has left or died is kept.
const keepAddress = 30 * 24 * time.Hour

// lastSaveTimeout is how long a stopping node waits for its addresses to be saved.
const lastSaveTimeout = 2 * time.Second

// addressBook stores the gossip addresses of the region's other nodes in a file. After a restart, the node can then
// join them even if none of the nodes in Config.Join exists any more.
type addressBook struct {
	file      string // "" for none
	log       *slog.Logger
	writeFile func(name string, data []byte, perm fs.FileMode) error // replaced in tests
	stopped   chan struct{}                                          // closed when keepSaving returns

	mu    sync.Mutex
	nodes map[string]knownAddress // by name of the node; replaced, never changed
}

// knownAddress is the last known gossip address of a node.
type knownAddress struct {
	Address string `json:"address"`
	// Left is when the node left or died, in Unix seconds; 0 while it is in the list of nodes.
	Left int64 `json:"left,omitempty"`
}

// openAddressBook reads the file. A missing or damaged file is treated as empty, because Config.Join suffices as long
// as one of its nodes exists.
func openAddressBook(file string, log *slog.Logger) *addressBook {
	b := &addressBook{
		file:      file,
		log:       log,
		writeFile: atomicfile.Write,
		stopped:   make(chan struct{}),
		nodes:     make(map[string]knownAddress),
	}
	if file == "" {
		return b
	}

	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, &b.nodes)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("cannot read the saved node addresses: using only gossip.join", "err", err)
	}
	if b.nodes == nil { // the file contains null
		b.nodes = make(map[string]knownAddress)
	}
	return b
}

// missing returns the addresses of known nodes that are not in a list, in the order of their names.
func (b *addressBook) missing(listed []Node) (addresses []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(b.nodes)) {
		if !slices.ContainsFunc(listed, func(n Node) bool { return n.Name == name }) {
			addresses = append(addresses, b.nodes[name].Address)
		}
	}
	return addresses
}

// nameOf returns the name of the node that most recently had an address, or the address itself.
func (b *addressBook) nameOf(address string) string {
	b.mu.Lock()
	defer b.mu.Unlock()

	name := address
	left := int64(-1)
	for _, node := range slices.Sorted(maps.Keys(b.nodes)) {
		if known := b.nodes[node]; known.Address == address && known.Left > left {
			name = node
			left = known.Left
		}
	}
	return name
}

// update records the current addresses of the other nodes by name, and reports whether the book needs saving.
func (b *addressBook) update(present map[string]string, now time.Time) bool {
	if b.file == "" {
		return false
	}

	next := make(map[string]knownAddress, len(present))
	for name, address := range present {
		next[name] = knownAddress{Address: address}
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	for name, known := range b.nodes {
		if _, isPresent := present[name]; isPresent {
			continue
		}
		if known.Left == 0 {
			known.Left = now.Unix()
		}
		if now.Sub(time.Unix(known.Left, 0)) < keepAddress {
			next[name] = known
		}
	}

	hasChanged := !maps.Equal(b.nodes, next)
	b.nodes = next
	return hasChanged
}

// keepSaving saves the book for each request until the channel is closed. It runs on its own goroutine, so that a hung
// disk blocks nothing else.
func (b *addressBook) keepSaving(requests <-chan struct{}) {
	defer close(b.stopped)
	for range requests {
		b.save()
	}
}

// waitForLastSave waits until keepSaving returns, ctx ends, or lastSaveTimeout has passed.
func (b *addressBook) waitForLastSave(ctx context.Context) {
	select {
	case <-b.stopped:
	case <-ctx.Done():
	case <-time.After(lastSaveTimeout):
	}

	select {
	case <-b.stopped: // even if ctx has ended too
	default:
		b.log.Warn("timed out saving the addresses of the region's nodes", "file", b.file)
	}
}

// save writes the file. Only one goroutine may call it.
func (b *addressBook) save() {
	b.mu.Lock()
	nodes := b.nodes
	b.mu.Unlock()

	if err := b.write(nodes); err != nil {
		b.log.Warn("cannot save the addresses of the region's nodes", "err", err)
	}
}

func (b *addressBook) write(nodes map[string]knownAddress) error {
	data, err := json.Marshal(nodes)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(b.file), 0o750); err != nil {
		return err
	}
	return b.writeFile(b.file, data, 0o600)
}
