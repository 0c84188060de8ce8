package simulation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/test/replay"
	"github.com/parley-chat/parley/internal/util/knob"
)

// operator is the actor of requests to a node's admin listener.
const operator = "operator"

// zoneName is the name of a scenario's only zone.
const zoneName = "pinned"

// Scenario is a world, and what happens in it. Its text has one setting or step on each line:
//
//	regions aa bb cc
//	user ann aa
//
//	ann@aa create tea private
//	isolate aa
//	operator@bb admin-ban tea ann
type Scenario struct {
	Comment     []string        // the lines that begin with #, with the # removed
	Breaks      []string        // the Signature of each violation that the scenario is known to cause
	Schedule    replay.Schedule // with which make simulate replays the scenario; 0 if it has none
	Regions     []string
	ThreeVoters []string      // the regions with three voters; the others have one
	Delay       time.Duration // between two regions, one way
	Standbys    map[string]string
	Zone        []string // the regions of pinned rooms
	HasDatabase bool
	// HasOwnDatabases gives each region its own database, if HasDatabase is set. Otherwise they share one.
	HasOwnDatabases bool
	// HasTightDisks pauses the backfills in the background, so that replicas that begin late stay partial.
	HasTightDisks bool
	// HasShortGrace makes regions drop unneeded replicas after shortGrace, instead of a week.
	HasShortGrace bool
	Limits        map[string]int32 // the values of knobs, by name
	Users         []User
	Steps         []Step
}

// User is a user with a token, who has signed in before the first step.
type User struct{ Name, Home string }

// Step is a request or a fault.
type Step struct {
	Actor  string // a user or operator; "" for a fault
	Region string // where the actor connects
	Verb   string
	Args   []string
}

// String returns the step as a line of a scenario.
func (s Step) String() string {
	words := append([]string{s.Verb}, s.Args...)
	if s.Actor != "" {
		words = slices.Insert(words, 0, s.Actor+"@"+s.Region)
	}
	return strings.Join(words, " ")
}

// String returns the text that Parse reads.
func (s *Scenario) String() string {
	var b strings.Builder
	line := func(words ...string) { b.WriteString(strings.TrimSpace(strings.Join(words, " ")) + "\n") }
	for _, comment := range s.Comment {
		line("#", comment)
	}
	for _, signature := range s.Breaks {
		line("breaks", signature)
	}
	if s.Schedule != 0 {
		line("schedule", fmt.Sprint(s.Schedule))
	}

	line("regions", strings.Join(s.Regions, " "))
	if s.ThreeVoters != nil {
		line("three-voters", strings.Join(s.ThreeVoters, " "))
	}
	line("delay", s.Delay.String())
	for _, region := range slices.Sorted(maps.Keys(s.Standbys)) {
		line("standby", region, s.Standbys[region])
	}
	if s.Zone != nil {
		line("zone", strings.Join(s.Zone, " "))
	}
	if s.HasDatabase && s.HasOwnDatabases {
		line("database", inEachRegion)
	} else if s.HasDatabase {
		line("database")
	}
	if s.HasTightDisks {
		line("tight-disks")
	}
	if s.HasShortGrace {
		line("short-grace")
	}

	for _, name := range slices.Sorted(maps.Keys(s.Limits)) {
		line("limit", name, fmt.Sprint(s.Limits[name]))
	}
	for _, u := range s.Users {
		line("user", u.Name, u.Home)
	}

	line()
	for _, step := range s.Steps {
		line(step.String())
	}
	return b.String()
}

// Parse reads a scenario. An error names the line.
func Parse(text string) (*Scenario, error) {
	s := &Scenario{Standbys: make(map[string]string), Limits: make(map[string]int32)}
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		if comment, ok := strings.CutPrefix(strings.TrimSpace(line), "#"); ok {
			s.Comment = append(s.Comment, strings.TrimSpace(comment))
		} else if words := strings.Fields(line); len(words) > 0 {
			if err := s.parseLine(words[0], words[1:]); err != nil {
				return nil, fmt.Errorf("line %d: %s: %w", i+1, words[0], err)
			}
		}
	}
	if len(s.Regions) == 0 {
		return nil, errors.New(`regions: missing: want a line such as "regions aa bb cc"`)
	}
	return s, nil
}

func (s *Scenario) parseLine(first string, rest []string) (err error) {
	switch first {
	case "breaks":
		s.Breaks = append(s.Breaks, strings.Join(rest, " "))
	case "schedule":
		return s.parseSchedule(strings.Join(rest, " "))
	case "regions":
		s.Regions = rest
	case "three-voters":
		if len(rest) == 0 {
			return errors.New("want one or more regions")
		}
		s.ThreeVoters = rest
		return s.checkRegions(rest...)
	case "delay":
		s.Delay, err = time.ParseDuration(strings.Join(rest, " "))
	case "standby":
		if len(rest) != 2 {
			return errors.New("want a region and its standby")
		}
		s.Standbys[rest[0]] = rest[1]
		return s.checkRegions(rest...)
	case "zone":
		s.Zone = rest
		return s.checkRegions(rest...)
	case "database":
		s.HasDatabase, s.HasOwnDatabases = true, slices.Equal(rest, []string{inEachRegion})
		if len(rest) > 0 && !s.HasOwnDatabases {
			return fmt.Errorf("want nothing more, or %s", inEachRegion)
		}
	case "tight-disks":
		s.HasTightDisks = true
	case "short-grace":
		s.HasShortGrace = true
	case "limit":
		return s.parseLimit(rest)
	case "user":
		if len(rest) != 2 {
			return errors.New("want a name and a home region")
		}
		s.Users = append(s.Users, User{Name: rest[0], Home: rest[1]})
		return s.checkRegions(rest[1])
	default:
		return s.parseStep(first, rest)
	}
	return err
}

func (s *Scenario) parseSchedule(text string) error {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return fmt.Errorf("%q: want a positive number", text)
	}
	s.Schedule = replay.Schedule(n)
	return nil
}

func (s *Scenario) parseLimit(words []string) error {
	if len(words) != 2 || knob.All[words[0]] == nil {
		return fmt.Errorf("want one of %s, and a number", strings.Join(slices.Sorted(maps.Keys(knob.All)), ", "))
	}
	value, err := strconv.ParseInt(words[1], 10, 32)
	if err != nil || value < 1 {
		return fmt.Errorf("%q: want a positive number", words[1])
	}
	s.Limits[words[0]] = int32(value)
	return nil
}

func (s *Scenario) parseStep(first string, rest []string) error {
	step := Step{Verb: first, Args: rest}
	if actor, region, hasActor := strings.Cut(first, "@"); hasActor && len(rest) > 0 {
		step = Step{Actor: actor, Region: region, Verb: rest[0], Args: rest[1:]}
		if err := s.checkRegions(region); err != nil {
			return err
		}
	}

	v := findVerb(step.Verb)
	if v == nil {
		return fmt.Errorf("unknown verb %q: want one of %s", step.Verb, strings.Join(verbNames(), ", "))
	}
	if !v.by.allows(step.Actor) || len(step.Args) != len(v.args) {
		return fmt.Errorf("want %q", v.usage())
	}

	for i, arg := range step.Args {
		if err := v.args[i].check(s, arg); err != nil {
			return err
		}
	}

	s.Steps = append(s.Steps, step)
	return nil
}

func (s *Scenario) checkRegions(names ...string) error {
	for _, name := range names {
		if !slices.Contains(s.Regions, name) {
			return fmt.Errorf("unknown region %q: want one of those in the line \"regions\" above", name)
		}
	}
	return nil
}

// has reports whether the scenario has a step with a verb.
func (s *Scenario) has(verb string) bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Verb == verb })
}

// votersIn returns the number of a region's nodes.
func (s *Scenario) votersIn(region string) int {
	if slices.Contains(s.ThreeVoters, region) {
		return 3
	}
	return 1
}

// nodes returns the names of all nodes.
func (s *Scenario) nodes() (all []string) {
	for _, region := range s.Regions {
		for i := 1; i <= s.votersIn(region); i++ {
			all = append(all, fmt.Sprintf("%s-%d", region, i))
		}
	}
	return all
}
