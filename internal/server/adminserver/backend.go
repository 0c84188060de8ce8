package adminserver

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/internal/transfer/importer"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/store"
)

// Backend has the parts of a node that the handlers use.
type Backend struct {
	hosting.Host

	Node             string
	ConfiguredVoters int // the number of voters in log.voters
	Objectives       *config.Objectives

	Cluster   *cluster.Cluster
	Presence  *presence.Tracker
	Latency   *latency.Recorder
	Report    *report.Reporter
	Inventory *inventory.Inventory
	Nodes     *NodeService
	SignIn    SignIn
	Storage   Storage
	Database  *store.Store // nil without a database
	Keys      *keyring.Keyring
	WAN       *wan.WAN         // nil except in parley dev
	Now       func() time.Time // dates audit entries

	// Settings returns config.Config.Shared for the configuration in use.
	Settings func() map[string]string
	// Conditions interprets the status of a region.
	Conditions func(*admin.Status) []condition.Condition
	// LinkWarning returns why a link to this node would not open now, or "". It may be nil.
	LinkWarning func() string
	// CheckGate returns an error unless a status allows the next restart.
	CheckGate func(*admin.Status) error
	// IsRunning reports whether gossip lists a node of the region.
	IsRunning func(node string) bool

	pendingAudits chan *logpb.AuditEntry // nil before Start
	report        *reportPage            // likewise; both ports share its cache
	exporter      *exporter.Exporter     // likewise
	importer      *importer.Importer     // likewise
	follower      *follow.Follower       // likewise

	targets targetsCache
}

// Start completes a Backend whose exported fields are set. It must precede Handler and ServeAdministrator.
func (b *Backend) Start() {
	b.pendingAudits, b.report = make(chan *logpb.AuditEntry, maxPendingAudits), newReportPage(b)
	b.exporter, b.importer = b.newExporter(), b.newImporter()
	b.follower = b.newFollower()
}

// SignIn describes how users currently sign in at a node.
type SignIn interface {
	importer.SignIn

	// SetupLink returns a one-time link that creates the first administrator, or "" if there is one.
	SetupLink(ctx context.Context) (url string, err error)
	// ResetLink returns a one-time link with which a user replaces their password and passkeys.
	ResetLink(ctx context.Context, user string) (url string, expires time.Time, err error)
	// MailResetLink e-mails a reset link to an account's confirmed address.
	MailResetLink(ctx context.Context, l *accounts.Login) error
}

// Storage applies a node's zones to the places where it stores data.
type Storage interface {
	// BackupPlace returns the place of a one-off backup that declares a zone, a region or "".
	BackupPlace(zone string) (residency.Place, error)
	// CopyShard returns a copy of a shard and its size, unless the place may not hold the region's pinned rooms.
	CopyShard(ctx context.Context, shard int, to residency.Place) (io.ReadCloser, int64, error)
	// Problems returns the storage that is not declared to be inside a zone that requires it.
	Problems(ctx context.Context) []admin.StorageProblem
}

// isUnknown reports whether no region knows a user. It is false if a region that may know them is unreachable.
func (b *Backend) isUnknown(ctx context.Context, user string) bool {
	home, err := b.Region.Homes.Home(ctx, user)
	return err == nil && home == ""
}

// checkClock returns an error if this node's clock is wrong. Changes for which the latest one wins need the right time.
func (b *Backend) checkClock() error {
	if err := b.Cluster.ClockError(); err != nil {
		return fmt.Errorf("%w. Use another node", err)
	}
	return nil
}
