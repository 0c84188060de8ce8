package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/inventory/internal/inventorypb"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/storage"
	"github.com/parley-chat/parley/region/store"
)

const (
	// requestTimeout bounds each of the two requests to a region.
	requestTimeout = 20 * time.Second
	// maxRequests is how many requests a node works on at a time. Others wait.
	maxRequests = 2
)

// OtherRegions connects to the other regions.
type OtherRegions interface {
	Conn(region string) (grpc.ClientConnInterface, error)
}

// Sources are the parts of a node that an Inventory reads.
type Sources struct {
	Region   *region.Region
	Others   OtherRegions
	Database *store.Store // nil without a database
	Files    *files.Files // nil without file storage
	// Status returns the region's nodes.
	Status func(context.Context) report.Region
	// Storage returns the storage locations other than the commit log.
	Storage func() []storage.Place
	// Zones returns the zones that contain this region.
	Zones func() []string
}

// Inventory reports where this region stores a subject's data, and collects the same from the other regions.
type Inventory struct {
	inventorypb.UnimplementedInventoryServer

	sources  atomic.Pointer[Sources] // nil before SetSources
	requests *semaphore.Weighted
}

// Register adds an Inventory to a node's server.
func Register(s grpc.ServiceRegistrar) *Inventory {
	x := &Inventory{requests: semaphore.NewWeighted(maxRequests)}
	inventorypb.RegisterInventoryServer(s, x)
	return x
}

// SetSources must be called before Collect. Until then, the node answers that it is starting.
func (x *Inventory) SetSources(s Sources) { x.sources.Store(&s) }

// Subject is a user or a room.
type Subject struct {
	User string
	Room event.Conv
}

// Result lists the places that hold data of a subject.
type Result struct {
	Zone           string    `json:"zone,omitempty"`            // the zone to which the room is pinned
	AllowedRegions []string  `json:"allowed_regions,omitempty"` // the regions that may store a pinned room
	Places         []Place   `json:"places"`
	Problems       []Problem `json:"problems,omitempty"` // why places may be missing
}

// Place is a location that holds a subject's data.
type Place struct {
	Region   string `json:"region"`   // the region that writes to it
	Kind     string `json:"kind"`     // log, search index, or a storage.Kind
	Location string `json:"location"` // nodes, an address, or the name of an export target
	// Zones are the zones of the region for a log or an index, and otherwise the declared zone or region.
	Zones []string `json:"zones,omitempty"`
	Holds string   `json:"holds"` // describes the data
	// IsStale is set for a partition that Region doesn't write anymore. Deletions and erasures don't reach it.
	IsStale bool `json:"stale,omitempty"`
}

// Problem is the reason why the places of a region may be incomplete.
type Problem struct {
	Region string `json:"region"`
	Why    string `json:"why"`
}

// answer is a region's response to a request.
type answer = fanout.Answer[string, *inventorypb.Found]

// Collect asks all regions. It first finds the subject's messages, and then their files: a region can have a copy of a
// file without having the message.
func (x *Inventory) Collect(ctx context.Context, subject Subject) Result {
	q := &inventorypb.FindRequest{User: subject.User}
	if subject.User == "" {
		q.Conv = subject.Room[:]
	}

	result := Result{Places: []Place{}}
	answers := x.find(ctx, q)
	result.add(answers)

	var answered, ids []string
	for _, a := range answers {
		if a.Err == nil {
			answered = append(answered, a.From)
			ids = append(ids, a.Value.GetFiles()...)
		}
	}

	slices.Sort(ids)
	ids = slices.Compact(ids)
	if len(ids) > maxFiles {
		ids = ids[:maxFiles]
		why := fmt.Sprintf("only %d of the files were checked", maxFiles)
		result.Problems = append(result.Problems, Problem{x.sources.Load().Region.Name(), why})
	}

	if q := (&inventorypb.FindFilesRequest{Ids: ids}); len(ids) > 0 {
		result.add(x.ask(ctx, answered,
			func(ctx context.Context) (*inventorypb.Found, error) { return x.FindFiles(ctx, q) },
			func(ctx context.Context, c inventorypb.InventoryClient) (*inventorypb.Found, error) {
				return c.FindFiles(ctx, q)
			}))
	}

	slices.SortFunc(result.Places, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), slices.Index(kinds, a.Kind)-slices.Index(kinds, b.Kind),
			cmp.Compare(a.Location, b.Location), cmp.Compare(a.Holds, b.Holds))
	})
	slices.SortStableFunc(result.Problems, func(a, b Problem) int { return cmp.Compare(a.Region, b.Region) })
	return result
}

// find sends a FindRequest to all regions.
func (x *Inventory) find(ctx context.Context, q *inventorypb.FindRequest) []answer {
	here := x.sources.Load().Region
	return x.ask(ctx, append(here.Peers.All(), here.Name()),
		func(ctx context.Context) (*inventorypb.Found, error) { return x.Find(ctx, q) },
		func(ctx context.Context, c inventorypb.InventoryClient) (*inventorypb.Found, error) {
			return c.Find(ctx, q)
		})
}

// ask sends a request to regions in parallel.
func (x *Inventory) ask(
	ctx context.Context, regions []string,
	local func(context.Context) (*inventorypb.Found, error),
	remote func(context.Context, inventorypb.InventoryClient) (*inventorypb.Found, error),
) []answer {
	s := x.sources.Load()
	ask := func(ctx context.Context, name string) (*inventorypb.Found, error) {
		if name == s.Region.Name() {
			return local(ctx)
		}
		conn, err := s.Others.Conn(name)
		if err != nil {
			return nil, err
		}
		return remote(ctx, inventorypb.NewInventoryClient(conn))
	}
	return fanout.Each(ctx, requestTimeout, regions, ask)
}

// add adds the regions' answers to one request.
func (r *Result) add(answers []answer) {
	r.Problems = append(r.Problems, problemsOf(answers)...)

	for _, a := range answers {
		if a.Value.GetZone() != "" {
			r.Zone = a.Value.GetZone()
			r.AllowedRegions = a.Value.GetAllowedRegions()
		}
		for _, p := range a.Value.GetPlaces() {
			if p.GetKind() != string(storage.Database) {
				r.Places = append(r.Places, newPlace(p))
			}
		}
	}

	for _, partition := range distinctPartitions(answers) {
		place := newPlace(partition.place)
		place.IsStale = partition.isStale
		r.Places = append(r.Places, place)
	}
}

func newPlace(p *inventorypb.Place) Place {
	return Place{
		Region:   p.GetRegion(),
		Kind:     p.GetKind(),
		Location: p.GetLocation(),
		Zones:    p.GetZones(),
		Holds:    p.GetHolds(),
	}
}

// problemsOf returns why places may be missing from some answers.
func problemsOf(answers []answer) (problems []Problem) {
	for _, a := range answers {
		if a.Err != nil {
			problems = append(problems, Problem{a.From, noAnswerReason(a.Err)})
		}
		for _, why := range a.Value.GetProblems() {
			problems = append(problems, Problem{a.From, why})
		}
	}
	return problems
}

func noAnswerReason(err error) string {
	return "no response: " + status.Convert(err).Message()
}

// begin waits for a free request slot. If it succeeds, the caller must call end.
func (x *Inventory) begin(ctx context.Context) (s *Sources, end func(), err error) {
	s = x.sources.Load()
	if s == nil {
		return nil, nil, status.Error(codes.Unavailable, "starting")
	}
	if err := x.requests.Acquire(ctx, 1); err != nil {
		return nil, nil, status.FromContextError(err).Err()
	}
	return s, func() { x.requests.Release(1) }, nil
}
