package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"filippo.io/age"
	"github.com/hashicorp/golang-lru/simplelru"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Config configures a device. Only Dir is required.
type Config struct {
	// Dir is where the device keeps its keys and records, for one user of one deployment. It is created if necessary.
	// Anyone who can read it can read the user's messages. It has no text of any message.
	Dir string
	// Name labels the device in the user's list, such as "Terminal on laptop". The server sees it. Up to 128 bytes.
	Name string
	// Changed is called after keys, devices or members may have changed. It is the time to look for devices that wait
	// for approval, and to open unreadable messages again. It may use the device, but not close it.
	Changed func()
}

// server is the part of client.Client that a device uses.
type server interface {
	Records(context.Context, wire.GetRecords) (*wire.Records, error)
	AddRecords(context.Context, wire.AddRecords) error
	List(context.Context, wire.List) (*wire.Conversations, error)
	Create(context.Context, wire.Create) (*wire.Conversation, error)
	Info(context.Context, event.Conv) (*wire.Conversation, error)
	Members(context.Context, wire.Members) (*wire.MembersReply, error)
	Add(ctx context.Context, conv event.Conv, users ...string) error
	RemoveWith(context.Context, wire.Remove) error
	BanWith(context.Context, wire.Ban) error
	Send(context.Context, wire.Send) (*wire.Sent, error)
	ReportDecrypted(ctx context.Context, conv event.Conv, message event.ID, reason, text string) error
	UploadFor(context.Context, event.Conv, event.File, io.ReaderAt) (string, error)
	Download(ctx context.Context, conv event.Conv, id string) (io.ReadCloser, error)
}

// retryDelay is the pause after a request that has failed in the background.
const retryDelay = 2 * time.Second

// Device is one of a user's devices. Its methods are safe for concurrent use.
type Device struct {
	user   string
	name   string
	server server
	store  store
	now    func() time.Time
	ended  context.Context // ends with Close, or when the client does
	stop   func()          // ends the goroutines, and waits for them

	lastUsed atomic.Pointer[age.X25519Identity] // it has decrypted the latest message

	mu          sync.Mutex
	sets        map[setID]*set
	remotes     map[setID]remote
	notices     uint64           // counts announced changes and connections
	changedAt   map[setID]uint64 // the value of notices at each set's latest change
	connectedAt uint64           // the value of notices at the latest connection
	changed     chan struct{}    // closed and replaced at each notice
	unwrapped   unwrapped
	opened      *simplelru.LRU // see maxRemembered
	// The devices and members that the application was last shown. A revoke or a removal may keep only these. The
	// values are immutable.
	shownDevices map[string]bool
	shownMembers map[event.Conv]shown
}

// unwrapped caches the costly results for one state of the user's records.
type unwrapped struct {
	root     *root // any of the account's root keys: all are replaced when its set changes
	device   string
	keyring  keyring
	isHealed bool
}

// New waits until c is connected, and returns the device whose keys are in cfg.Dir. Status tells whether it still
// needs to be set up or approved. Close it before c.
func New(ctx context.Context, c *client.Client, cfg Config) (*Device, error) {
	welcome, err := c.Connected(ctx)
	if err != nil {
		return nil, err
	}
	if !welcome.Encryption {
		return nil, fail(CodeUnsupported)
	}

	d, err := newDevice(welcome.User, c, cfg)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	d.ended = ctx
	unregister := c.OnRecordsChanged(d.notice)
	var running sync.WaitGroup
	running.Go(func() { d.follow(ctx, cfg.Changed) })
	running.Go(func() {
		select {
		case <-c.Done():
			cancel(c.Err())
		case <-ctx.Done():
		}
	})

	d.stop = func() {
		unregister()
		cancel(client.ErrClosed)
		running.Wait()
	}

	return d, nil
}

func newDevice(user string, s server, cfg Config) (*Device, error) {
	if cfg.Dir == "" {
		return nil, errors.New("e2e: Dir: missing: want a directory for the device's keys")
	}
	if len(cfg.Name) > maxDeviceName {
		return nil, fmt.Errorf("e2e: Name: %d bytes: want at most %d", len(cfg.Name), maxDeviceName)
	}

	d := &Device{
		user:      user,
		name:      cmp.Or(cfg.Name, "Go client"),
		server:    s,
		store:     store{dir: cfg.Dir},
		now:       time.Now,
		ended:     context.Background(),
		stop:      func() {},
		sets:      map[setID]*set{},
		remotes:   map[setID]remote{},
		changedAt: map[setID]uint64{},
		changed:   make(chan struct{}),
		opened:    must(simplelru.NewLRU(maxRemembered, nil)),

		shownMembers: map[event.Conv]shown{},
	}

	if _, err := d.keys(); err != nil {
		return nil, err
	}
	return d, d.store.open(d.now())
}

// Close stops the device's background work. It doesn't close the client.
func (d *Device) Close() { d.stop() }

// Forget closes the device, and deletes its keys and records. Call it when the user signs out, after Retire.
func (d *Device) Forget() error {
	d.Close()
	return d.store.destroy()
}

// notice records that a set has changed. A nil frame means that any set may have changed.
func (d *Device) notice(f *wire.RecordsChanged) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.notices++
	if f == nil {
		d.connectedAt = d.notices
	} else {
		d.changedAt[setID{f.User, f.Conv}] = d.notices
	}

	close(d.changed)
	d.changed = make(chan struct{})
}

// nextChange returns a channel that is closed at the next notice.
func (d *Device) nextChange() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.changed
}

// follow keeps the user's own records complete, and reports changes.
func (d *Device) follow(ctx context.Context, report func()) {
	for {
		changed := d.nextChange()
		var retry <-chan time.Time
		s, err := d.look(ctx, ifChanged)
		if err == nil && d.dueGeneration(s) != nil {
			// If all of the user's devices healed a fork at once, their generations would be the next fork.
			select {
			case <-time.After(rand.N(retryDelay)): //nolint:gosec // jitter
			case <-ctx.Done():
			}
			_, err = d.sync(ctx)
		}
		if err != nil {
			retry = time.After(retryDelay)
		}

		if report != nil && ctx.Err() == nil {
			report()
		}

		select {
		case <-changed:
		case <-retry:
		case <-ctx.Done():
			return
		}
	}
}

// keys returns the device's keys, or nil if it has none. It reads them each time, because another process may replace
// them.
func (d *Device) keys() (*keyPair, error) {
	keys, err := d.store.keys()
	if keys != nil && keys.User != d.user {
		return nil, fmt.Errorf("e2e: Dir: %s has the keys of %s: want one for %s", d.store.dir, keys.User, d.user)
	}
	return keys, err
}

// self is the device and its user at one moment.
type self struct {
	*keyPair // nil if the device has none
	account  account
}

func (s self) state() State {
	switch current := s.account.current(); {
	case current == nil:
		return NotSetUp
	case s.mustAsk():
		return Revoked
	case s.keyPair == nil:
		return Unapproved
	case s.Root != current.Root:
		return Revoked
	case current.retired[s.id()] && !current.isRevoked(s.id()): // its keys should have been deleted
		return Unapproved
	default:
		return current.stateOf(s.id())
	}
}

// look fetches the user's own records.
func (d *Device) look(ctx context.Context, when freshness) (self, error) {
	accounts, err := d.accounts(ctx, when, d.user)
	if err != nil {
		return self{}, err
	}
	keys, err := d.keys()
	return self{keys, accounts[d.user]}, err
}

// sync fetches the user's own records, and publishes a new generation if one is due.
func (d *Device) sync(ctx context.Context) (self, error) {
	s, err := d.look(ctx, always)
	if err != nil {
		return s, err
	}
	return d.heal(ctx, s.account)
}

// heal publishes a new generation if one is due, and returns the result.
func (d *Device) heal(ctx context.Context, a account) (self, error) {
	keys, err := d.keys()
	if err != nil {
		return self{}, err
	}

	generation := d.dueGeneration(self{keys, a})
	if generation == nil {
		return self{keys, a}, nil
	}

	if err := d.publish(ctx, generation...); err != nil {
		return self{}, err
	}
	return d.recall()
}

// recall returns what the device has stored, without asking the server.
func (d *Device) recall() (self, error) {
	own, err := d.local(setID{user: d.user})
	if err != nil {
		return self{}, err
	}
	keys, err := d.keys()
	return self{keys, own.account}, err
}

// dueGeneration returns the generation that the device should publish, if any.
func (d *Device) dueGeneration(s self) []*record {
	if s.state() != Ready || d.unwrap(s).isHealed {
		return nil
	}

	r := s.account.current()
	generation := r.heal(s.signer, d.ts(), s.account.held(s.identity))

	d.mu.Lock()
	defer d.mu.Unlock()
	d.unwrapped.isHealed = generation == nil && d.unwrapped.root == s.account[0] && d.unwrapped.device == s.id()
	return generation
}

// ready is sync for a device that must be approved.
func (d *Device) ready(ctx context.Context) (self, error) {
	s, err := d.sync(ctx)
	if err == nil && s.state() != Ready {
		err = fail(CodeNotReady)
	}
	return s, err
}

// unwrap returns the identities with which the device reads.
func (d *Device) unwrap(s self) unwrapped {
	if len(s.account) == 0 {
		return unwrapped{}
	}

	var device string
	if s.keyPair != nil {
		device = s.id()
	}

	d.mu.Lock()
	u := d.unwrapped
	d.mu.Unlock()
	if u.root != s.account[0] || u.device != device {
		u = unwrapped{root: s.account[0], device: device, keyring: s.account.readable(s.keyPair)}
		d.mu.Lock()
		d.unwrapped = u
		d.mu.Unlock()
	}

	return u
}

func (d *Device) ts() int64 { return d.now().UnixMilli() }
