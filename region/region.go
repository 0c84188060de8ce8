package region

import (
	"context"
	"sync"
	"time"

	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/internal/invitations"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/removal"
	"github.com/parley-chat/parley/region/replicas"
	"github.com/parley-chat/parley/region/rooms"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Region is the region to which this node belongs: the shards of its commit log, and the parts that work on them.
type Region struct {
	Peers *peers.Peers // what this node knows about the other regions
	Zones *zones.Zones // which regions may store a pinned room

	Homes     *homes.Homes     // signs users in and assigns their homes
	Moves     *homes.Moves     // moves users to another home
	Standby   *homes.Standby   // prepares the region that takes over if this one is lost
	Failovers *homes.Failovers // decides and tracks which regions are lost

	Accounts  *accounts.Accounts  // deactivation, revocations, bots and notification settings
	Bindings  *accounts.Bindings  // which account a person signs in to
	Logins    *accounts.Logins    // built-in accounts and administrators
	SignUp    *signup.Agreement   // which regions a registration needs
	Directory *accounts.Directory // profiles and contacts
	Eraser    *accounts.Eraser    // erases a user's content

	People     *accounts.People     // whose names look like those of bots
	Recipients *accounts.Recipients // unsubscribe links and service workers

	History     *history.History         // pages, search and backfill
	Invitations *invitations.Invitations // invitations to rooms
	Rooms       *rooms.Rooms             // the directory, public and default rooms
	Remover     *removal.Remover         // removes a region
	Replicas    *replicas.Replicas       // drops unneeded replicas
	Compactor   *Compactor               // removes rows that all readers have applied

	name     string
	shards   shard.Set
	breakers []shard.Breaker // the clients of shards

	intact        context.Context // a lifetime, which ends when the node learns of a rollback
	setRolledBack context.CancelCauseFunc
}

// New returns the region with a name and the shards of its commit log. links may be nil for a region that never has
// any. Call Failovers.Watch and Run to start its background work.
func New(name string, clients []shard.Shard, links peers.Links) *Region {
	shards := make(shard.Set, len(clients))
	breakers := make([]shard.Breaker, len(clients))
	for i, c := range clients {
		breakers[i].Client = c.Client
		shards[i].Client = &breakers[i]
	}

	r := &Region{name: name, shards: shards, breakers: breakers}
	r.intact, r.setRolledBack = context.WithCancelCause(context.Background())

	r.Peers = peers.New(name, shards, links)
	r.Zones = zones.New(name, shards, r.Peers)
	r.History = history.New(name, shards, r.Peers, r.Zones)
	r.Replicas = replicas.New(replicas.Config{
		Region: name, Shards: shards, Peers: r.Peers, Zones: r.Zones, History: r.History,
	})
	r.Invitations = invitations.New(name, shards, r.Peers, r.Zones)
	r.Rooms = rooms.New(rooms.Config{
		Region: name, Shards: shards, Peers: r.Peers, Zones: r.Zones, Invitations: r.Invitations,
	})

	r.SignUp = signup.New(name, shards, r.Peers)
	r.Accounts, r.Bindings, r.Directory, r.Eraser = accounts.New(name, shards, r.Peers, r.History, r.SignUp)
	r.Homes, r.Moves, r.Standby, r.Failovers = homes.New(
		name, shards, r.Peers, r.Zones, r.History, r.Invitations, r.SignUp)
	r.People = accounts.NewPeople(name, r.Accounts, r.Peers)
	r.Recipients = accounts.NewRecipients(r.Accounts, r.Homes)
	r.Logins = accounts.NewLogins(name, r.Accounts, r.Peers, r.Homes, r.SignUp)

	r.Remover = removal.New(removal.Config{
		Region:      name,
		Shards:      shards,
		Peers:       r.Peers,
		Zones:       r.Zones,
		Homes:       r.Homes,
		Moves:       r.Moves,
		Standby:     r.Standby,
		History:     r.History,
		Invitations: r.Invitations,
	})
	r.Compactor = &Compactor{shards: shards, peers: r.Peers}
	return r
}

// ServeCalls lets the other regions call the parts of this one.
func (r *Region) ServeCalls(s *regioncall.Server) {
	s.Serve(r.History, r.Replicas, r.Invitations, r.Rooms, r.SignUp, r.Bindings, r.Eraser, r.Homes, r.Moves,
		r.Recipients, r.Logins, r.Remover)
}

// Name returns the region's name.
func (r *Region) Name() string { return r.name }

// Shards returns the shards of the region's commit log, by number.
func (r *Region) Shards() []shard.Shard { return r.shards }

// SetShardLost sets whether this node's requests to a shard fail at once, with shard.ErrLost.
func (r *Region) SetShardLost(number int, isLost bool) { r.breakers[number].SetLost(isLost) }

// HasLostShard reports whether SetShardLost has marked any shard as lost.
func (r *Region) HasLostShard() bool {
	for i := range r.breakers {
		if r.breakers[i].IsLost() {
			return true
		}
	}
	return false
}

// ShardOf returns the shard of a conversation.
func (r *Region) ShardOf(conv event.Conv) shard.Shard { return r.shards.Of(conv) }

// UserShard returns the shard that decides a user's home and stores their account.
func (r *Region) UserShard(user string) shard.Shard { return r.shards.OfUser(user) }

// Background configures Region.Run.
type Background struct {
	Jobs *job.Runner
	// StandbyAfter is how long a region must be unreachable before this region, if it is its standby, takes over.
	StandbyAfter time.Duration
	// StoredUpTo returns the last row of a shard that the database no longer needs. It is nil without a database.
	StoredUpTo func(shard int) uint64
}

// Run does the background work of the shards that this node leads, until ctx is done.
func (r *Region) Run(ctx context.Context, b Background) {
	var running sync.WaitGroup
	running.Go(func() { r.Failovers.Decide(ctx, b.StandbyAfter, b.Jobs.Leadership, b.Jobs.Logger) })
	running.Go(func() { r.Standby.Prepare(ctx, b.Jobs) })
	running.Go(func() { r.Homes.LearnHomes(ctx, b.Jobs) })
	running.Go(func() { r.Moves.EndInterrupted(ctx, b.Jobs) })
	running.Go(func() { r.Logins.SettleReservations(ctx, b.Jobs) })
	running.Go(func() { r.People.RecordEarlier(ctx, b.Jobs) })
	running.Go(func() { r.Accounts.RunErrands(ctx, b.Jobs) })
	running.Go(func() { r.Eraser.Complete(ctx, b.Jobs) })
	running.Go(func() { r.SignUp.Run(ctx, b.Jobs) })
	running.Go(func() { r.History.Backfill(ctx, b.Jobs) })
	running.Go(func() { r.Replicas.Run(ctx, b.Jobs) })
	running.Go(func() { r.Rooms.Run(ctx, b.Jobs) })
	running.Go(func() { r.Compactor.Run(ctx, b.Jobs, b.StoredUpTo) })
	running.Wait()
}
