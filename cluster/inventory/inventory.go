package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/parley-chat/parley/cluster/inventory/internal/inventorypb"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/residency"
	"github.com/parley-chat/parley/region/store"
)

const (
	// requestTimeout bounds each of the two requests to a region.
	requestTimeout = 20 * time.Second
	// maxRequests is how many requests a node works on at a time. Others wait.
	maxRequests = 2
)

// Sources are the parts of a node that an Inventory reads.
type Sources struct {
	Region   *region.Region
	Database *store.Store // nil without a database
	Files    *files.Files // nil without file storage
	// Status returns the region's nodes.
	Status func(context.Context) report.Region
	// Storage returns the storage locations other than the commit log.
	Storage func() []residency.Place
	// Zones returns the zones that contain this region.
	Zones func() []string
}

// Inventory reports where this region stores a subject's data, and collects the same from the other regions.
type Inventory struct {
	regioncall.Caller

	sources  Sources
	requests *semaphore.Weighted
}

// New returns the Inventory of a node.
func New(s Sources) *Inventory {
	return &Inventory{Caller: s.Region.Peers.Caller(), sources: s, requests: semaphore.NewWeighted(maxRequests)}
}

var (
	policy = regioncall.Policy{Timeout: requestTimeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails}

	findCall      = regioncall.Declare("/parley.inventory.v1.Inventory/Find", (*Inventory).find, policy)
	findFilesCall = regioncall.Declare("/parley.inventory.v1.Inventory/FindFiles", (*Inventory).findFiles, policy)
)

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
	Kind     string `json:"kind"`     // log, search index, or a residency.Kind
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
	answers := findCall.Everywhere(ctx, x, q)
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
		result.Problems = append(result.Problems, Problem{x.sources.Region.Name(), why})
	}

	if q := (&inventorypb.FindFilesRequest{Ids: ids}); len(ids) > 0 {
		result.add(findFilesCall.InEach(ctx, x, answered, q))
	}

	slices.SortFunc(result.Places, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), slices.Index(kinds, a.Kind)-slices.Index(kinds, b.Kind),
			cmp.Compare(a.Location, b.Location), cmp.Compare(a.Holds, b.Holds))
	})
	slices.SortStableFunc(result.Problems, func(a, b Problem) int { return cmp.Compare(a.Region, b.Region) })
	return result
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
			if p.GetKind() != string(residency.Database) {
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
	return "no response: " + err.Error()
}

// begin waits for a free request slot. If it succeeds, the caller must call end.
func (x *Inventory) begin(ctx context.Context) (s *Sources, end func(), err error) {
	if err := x.requests.Acquire(ctx, 1); err != nil {
		return nil, nil, err
	}
	return &x.sources, func() { x.requests.Release(1) }, nil
}
