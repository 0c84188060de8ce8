package files

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/picture"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/share"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files/internal/filespb"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/shard"
)

// Config configures the files of a node.
type Config struct {
	Region string
	Bucket Bucket
	// Log identifies the log to which the bucket must belong (see claim.go). Nil skips that check.
	Log func(context.Context) (commitlog.LogID, error)
	// Keys encrypt the content of the bucket and of backups. Nil means that there are none.
	Keys *keyring.Keyring
	// MaxBytes is the maximum size of a file.
	MaxBytes int64
	// UserBytes is how much a user and their bots can store in the bucket; 0 means no limit.
	UserBytes int64
	// Types are the permitted media types, such as image/png or image/*; none permits all.
	Types []string
	// CopyBytes is the approximate size of the cached copies of files that other regions keep. A larger file gets no
	// copy.
	CopyBytes int64
	// PurgeWithin is how long a deleted file may stay in the bucket (see hold.go); 0 means a day.
	PurgeWithin time.Duration
	// Regions returns the names of the other regions, sorted; nil means that there are none.
	Regions func() []string
	// Place returns where the bucket is declared to be. Nil means in this region.
	Place func() residency.Place
	// Conn returns a connection to another region.
	Conn func(region string) (grpc.ClientConnInterface, error)
	// Now is the node's clock; nil means time.Now.
	Now    func() time.Time
	Logger *slog.Logger
}

// Errors of an upload or download. Others wrap shard.ErrUnavailable: file storage or another region is unavailable.
var (
	ErrNotFound = errors.New("no such file")
	// ErrRefused is wrapped by errors for content or descriptions that are not permitted.
	// They are of the type coded.Error.
	ErrRefused = errors.New("file refused")
)

// Files gives access to the files of a region.
type Files struct {
	regioncall.Caller

	cfg     Config
	metrics *metrics
	logger  *slog.Logger
	claimed *claimedBucket // nil without Config.Log
	marker  atomic.Pointer[marker]
	region  atomic.Pointer[region.Region] // nil until Run

	prefetchQueue, prefetching *share.Pool // by sender
	detachedFetches            *semaphore.Weighted
	smallKeeps, largeKeeps     *semaphore.Weighted

	assemblies singleflight.Group // by upload and user
	assembling *share.Pool        // limits the assemblies, which may outlive their requests

	fetches  singleflight.Group
	uploads  *share.Pool  // requests that write content
	charging *share.Pool  // checks of the quota
	decodes  *share.Pool  // one image at a time
	copied   atomic.Int64 // bytes of copies since copies were last removed
	warned   atomic.Int64 // when a failure of the bucket was logged, in Unix seconds

	thumbnails    *picture.Cache
	thumbnailJobs thumbnailJobs

	writeCheck writeCheck
	damage     *damageTracker

	isInFolder   bool
	homesChanged atomic.Bool // a user's regions may have changed since the last sweep began
	wasRewritten atomic.Bool // a rotation has rewritten files since the last sweep began

	census Census // used by Reencrypt

	mu         sync.Mutex
	recent     map[string]description // finished uploads of this node, which are sent soon
	pastUsages map[string]pastUsage   // by folder
}

// New returns the files of a region, and streams them to other regions. A regioncall.Server serves their other calls.
func New(server grpc.ServiceRegistrar, cfg Config) *Files {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.PurgeWithin == 0 {
		cfg.PurgeWithin = 24 * time.Hour
	}

	_, isInFolder := cfg.Bucket.(*Folder)
	f := &Files{
		cfg:             cfg,
		metrics:         newMetrics(),
		logger:          cfg.Logger,
		recent:          make(map[string]description),
		pastUsages:      make(map[string]pastUsage),
		isInFolder:      isInFolder,
		uploads:         share.NewPool(maxUploads, maxUserUploads),
		assembling:      share.NewPool(maxUploads, maxUserUploads),
		charging:        share.NewPool(maxCharging, 1),
		decodes:         share.NewPool(1, 1),
		thumbnails:      picture.NewCache(),
		prefetchQueue:   share.NewPool(maxPrefetches, maxUserPrefetches),
		prefetching:     share.NewPool(maxPrefetching, 1),
		detachedFetches: semaphore.NewWeighted(maxDetachedFetches),
		smallKeeps:      semaphore.NewWeighted(maxKeeps),
		largeKeeps:      semaphore.NewWeighted(maxKeeps),
	}
	conn := func(region string) (grpc.ClientConnInterface, error) { return f.cfg.Conn(region) }
	f.Caller = regioncall.NewCaller(cfg.Region, conn, func() []string { return f.regions()[1:] })
	f.damage = newDamageTracker(f.logger, f.metrics.damaged)
	if cfg.Log != nil {
		f.claimed = &claimedBucket{bucket: cfg.Bucket, log: cfg.Log, now: cfg.Now}
		f.cfg.Bucket = f.claimed
	}
	if cfg.Place != nil {
		f.cfg.Bucket = placedBucket{f.cfg.Bucket, f}
	}

	filespb.RegisterFilesServer(server, &service{files: f})
	return f
}

// MaxBytes returns the maximum size of a file.
func (f *Files) MaxBytes() int64 {
	if f == nil {
		return 0
	}
	return f.cfg.MaxBytes
}

// description is stored beside the content of a file.
type description struct {
	event.File

	User     string // who uploaded it
	Payer    string `json:",omitempty"` // see description.payer
	Uploaded int64  // when it came to this region, in Unix milliseconds
	// Convs are the conversations in which this region last saw a message with it, sorted. They protect the file while
	// no reachable log has these messages.
	Convs convList `json:",omitempty"`
	// Deleted is when the region began to hold the file, in Unix milliseconds, or 0: see hold.go.
	Deleted int64 `json:",omitempty"`
	// Checksums is empty if an earlier version has written the description: see checksum.go.
	Checksums checksums `json:",omitempty"`
}

// convList has conversations, which JSON shows in their usual form.
type convList []event.Conv

// MarshalJSON implements json.Marshaler.
func (l convList) MarshalJSON() ([]byte, error) {
	ids := make([]uuid.UUID, len(l))
	for i, conv := range l {
		ids[i] = uuid.UUID(conv)
	}
	return json.Marshal(ids)
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *convList) UnmarshalJSON(data []byte) error {
	var ids []uuid.UUID
	err := json.Unmarshal(data, &ids)
	for _, id := range ids {
		*l = append(*l, event.Conv(id))
	}
	return err
}

// bucketError returns the error for a failure of the bucket.
func (f *Files) bucketError(err error) error {
	if err == nil || errors.Is(err, shard.ErrUnavailable) || errors.Is(err, ErrNotFound) || errors.Is(err, ErrRefused) {
		return err
	}

	if !errors.Is(err, context.Canceled) {
		f.metrics.failures.Inc()
		f.writeCheck.isDue.Store(true)
		if now := time.Now().Unix(); now-f.warned.Load() >= 60 {
			f.warned.Store(now)
			if isUnreadable(err) {
				f.logger.Error("cannot read a stored file", "err", err)
			} else {
				f.logger.Warn("file storage is unavailable", "err", err)
			}
		}
	}

	return fmt.Errorf("%w: file storage: %w", shard.ErrUnavailable, err)
}

// Uploaded returns a file that a user has uploaded, or ErrNotFound. The user may have moved to this region since the
// upload.
func (f *Files) Uploaded(ctx context.Context, id, user string) (event.File, error) {
	if HomeOf(id) == "" { // the ID could be a path
		return event.File{}, ErrNotFound
	}

	f.mu.Lock()
	d, ok := f.recent[id]
	f.mu.Unlock()
	var err error
	if !ok {
		d, err = f.describe(ctx, fileDir+id)
	}

	if errors.Is(err, ErrNotFound) && HomeOf(id) != f.cfg.Region && slices.Contains(f.regions(), HomeOf(id)) {
		return f.uploadedElsewhere(ctx, id, user)
	}
	if err == nil && (d.User != user || d.isHeld()) {
		return event.File{}, ErrNotFound
	}
	return d.File, err
}

// uploadedElsewhere is Uploaded for a file that is still in the region in its ID. If that region doesn't answer, the
// error is ErrNotFound too: the user can upload the file again, but cannot know how long to wait.
func (f *Files) uploadedElsewhere(ctx context.Context, id, user string) (event.File, error) {
	first := HomeOf(id)
	ids := []string{id}
	h := f.ask(ctx, []string{first}, &filespb.LocateRequest{Ids: ids}).merge(ids)[0].holdings[first]
	if !h.GetIsKept() || h.GetOwner() != user {
		return event.File{}, ErrNotFound
	}

	// The reply includes the file's preview.
	file, content, err := f.readRemote(ctx, []string{first}, &filespb.ReadRequest{Id: id, MaxBytes: 1})
	if err != nil {
		return event.File{}, err
	}
	return file, content.Close()
}

// describe reads the description of an object.
func (f *Files) describe(ctx context.Context, name string) (d description, err error) {
	err = f.read(ctx, name+infoSuffix, &d)
	return d, err
}

const (
	// smallTimeout is how long the bucket may make no progress with a small object, and pieceTimeout with a piece of an
	// upload or the removal of a file. Clients of an S3-compatible store otherwise repeat a request for longer than
	// users wait.
	smallTimeout = 5 * time.Second
	pieceTimeout = 20 * time.Second
	// fileTimeout is the same for a whole file. The bucket may have to flush much of a large one in that time.
	fileTimeout = 5 * time.Minute
)

// read decodes a JSON object from the bucket.
func (f *Files) read(ctx context.Context, name string, into any) (err error) {
	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	_, err = f.vault().readJSON(ctx, name, into)
	return f.bucketError(err)
}

// readJSON decodes a JSON object and returns the ID of its encryption key, or ErrNotFound.
func (v vault) readJSON(ctx context.Context, name string, into any) (_ keyring.ID, err error) {
	defer func() { v.damage.report(name, 0, err) }()

	object, err := v.openByHeader(ctx, name)
	if keyring.IsLost(err) {
		return 0, fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return 0, ErrNotFound
	}
	if err != nil {
		return 0, err
	}

	data, err := io.ReadAll(object)
	switch {
	case err != nil:
	case !isJSONIntact(data):
		err = errChecksum
	case json.Unmarshal(data, into) != nil:
		err = errInvalidJSON
	}
	if err != nil {
		err = fmt.Errorf("%s in %s: %w", name, v.bucket, err)
	}

	return object.key, errors.Join(err, object.Close())
}

// write writes a description.
func (f *Files) write(ctx context.Context, name string, d description) error {
	return f.writeTo(ctx, f.vault(), name, d)
}

// writeTo is write with a given vault.
func (f *Files) writeTo(ctx context.Context, v vault, name string, d description) error {
	data, err := json.Marshal(d)
	if err != nil {
		return err
	}
	data = addJSONChecksum(data)

	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	return f.bucketError(v.put(ctx, name, newBytes(data), int64(len(data))))
}
