package config

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"github.com/parley-chat/parley/region/event"
)

// The types below are the part of OpenSLO v1 that slo.yaml uses. Any other key is an error, because it would have no
// effect.

type sloMetadata struct {
	Name        string            `yaml:"name"`
	DisplayName string            `yaml:"displayName"`
	Labels      map[string]string `yaml:"labels"`
}

type sloSource struct {
	APIVersion string      `yaml:"apiVersion"`
	Kind       string      `yaml:"kind"`
	Metadata   sloMetadata `yaml:"metadata"`
	Spec       struct {
		Description       string `yaml:"description"`
		Type              string `yaml:"type"`
		ConnectionDetails struct {
			OneWay        map[string]map[string]time.Duration `yaml:"one_way"`
			DefaultOneWay time.Duration                       `yaml:"default_one_way"`
			Prices        sloPrices                           `yaml:"price_per_gb"`
		} `yaml:"connectionDetails"`
	} `yaml:"spec"`
}

type sloObjective struct {
	APIVersion string      `yaml:"apiVersion"`
	Kind       string      `yaml:"kind"`
	Metadata   sloMetadata `yaml:"metadata"`
	Spec       struct {
		Description     string       `yaml:"description"`
		Service         string       `yaml:"service"`
		Indicator       sloIndicator `yaml:"indicator"`
		TimeWindow      []sloWindow  `yaml:"timeWindow"`
		BudgetingMethod string       `yaml:"budgetingMethod"`
		Objectives      []sloTarget  `yaml:"objectives"`
	} `yaml:"spec"`
}

type sloIndicator struct {
	Metadata sloMetadata `yaml:"metadata"`
	Spec     struct {
		Description string `yaml:"description"`
		RatioMetric struct {
			RawType string `yaml:"rawType"`
			Raw     struct {
				MetricSource struct {
					Ref  string `yaml:"metricSourceRef"`
					Type string `yaml:"type"`
					Spec struct {
						Measure string `yaml:"measure"`
						Within  string `yaml:"within"`
					} `yaml:"spec"`
				} `yaml:"metricSource"`
			} `yaml:"raw"`
		} `yaml:"ratioMetric"`
	} `yaml:"spec"`
}

type sloWindow struct {
	Duration  string `yaml:"duration"`
	IsRolling bool   `yaml:"isRolling"`
}

type sloTarget struct {
	DisplayName   string  `yaml:"displayName"`
	Target        float64 `yaml:"target"`
	TargetPercent float64 `yaml:"targetPercent"`
}

// objectivesReader reads the documents of one file. keyPositions belong to the document being read.
type objectivesReader struct {
	reader
	source string // name of the DataSource
	refs   []struct{ place, name string }
	result *Objectives
}

// readDocument reads one document.
func (r *objectivesReader) readDocument(doc ast.Node) {
	r.keyPositions = map[string]string{"": r.position(doc.GetToken().Position.Line)}
	before := len(r.errors)

	kind := ""
	if mapping, ok := doc.(ast.MapNode); ok {
		for i := mapping.MapRange(); i.Next(); {
			if key := i.Key().GetToken(); key.Value == "kind" && i.Value() != nil {
				kind, _ = textOf(i.Value())
				r.keyPositions["kind"] = r.position(key.Position.Line)
			}
		}
	}

	switch kind {
	case "DataSource":
		var d sloSource
		r.setValue(reflect.ValueOf(&d).Elem(), doc, "")
		if len(r.errors) == before {
			r.checkHead(d.APIVersion, d.Metadata)
			r.readNetwork(d)
			r.readPrices(d.Spec.ConnectionDetails.Prices)
		}
	case "SLO":
		var d sloObjective
		r.setValue(reflect.ValueOf(&d).Elem(), doc, "")
		if len(r.errors) == before {
			r.checkHead(d.APIVersion, d.Metadata)
			r.readObjective(d)
		}
	default:
		r.fail("kind", "%q: want SLO or DataSource", kind)
	}
}

var (
	objectName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)
	labelName  = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)
)

func (r *objectivesReader) checkHead(version string, m sloMetadata) {
	if version != "openslo/v1" {
		r.fail("apiVersion", "%q: want openslo/v1", version)
	}
	if !objectName.MatchString(m.Name) {
		r.fail("metadata.name", "%q: want up to 63 lowercase letters, digits or hyphens, such as between-regions",
			m.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Labels)) {
		if !labelName.MatchString(name) || reserved[name] {
			r.fail("metadata.labels."+name,
				"want letters, digits and underscores, and not a label that alerts reserve (%s)",
				strings.Join(slices.Sorted(maps.Keys(reserved)), ", "))
		}
	}
}

// reserved are labels that all alerts have.
var reserved = map[string]bool{"alertname": true, "slo": true, "from": true, "to": true, "severity": true}

// readNetwork reads the distances between regions from a DataSource.
func (r *objectivesReader) readNetwork(d sloSource) {
	if r.source != "" {
		r.fail("metadata.name", "%s: want only one DataSource, but %s is already defined", d.Metadata.Name, r.source)
	}
	if d.Spec.Type != "parley" {
		r.fail("spec.type", "%q: want parley", d.Spec.Type)
	}

	r.result.DefaultOneWay = d.Spec.ConnectionDetails.DefaultOneWay
	if way := r.result.DefaultOneWay; way < 0 || way > 10*time.Second {
		r.fail("spec.connectionDetails.default_one_way", "%v: want a one-way latency of at most 10s, such as 200ms",
			way)
	}

	const key = "spec.connectionDetails.one_way"
	r.source, r.result.OneWay = d.Metadata.Name, d.Spec.ConnectionDetails.OneWay
	for _, from := range slices.Sorted(maps.Keys(r.result.OneWay)) {
		if err := event.CheckRegion(from); err != nil {
			r.fail(key+"."+from, "%v", err)
		}

		for _, to := range slices.Sorted(maps.Keys(r.result.OneWay[from])) {
			at := key + "." + from + "." + to
			if err := event.CheckRegion(to); err != nil {
				r.fail(at, "%v", err)
			} else if from == to {
				r.fail(at, "want two different regions")
			}
			if way := r.result.OneWay[from][to]; way <= 0 || way > 10*time.Second {
				r.fail(at, "%v: want a one-way latency of at most 10s, such as 35ms", way)
			}
		}
	}
}

// readObjective reads an objective from an SLO.
func (r *objectivesReader) readObjective(d sloObjective) {
	o := Objective{Name: d.Metadata.Name, Title: d.Metadata.DisplayName, Labels: d.Metadata.Labels}
	if o.Title == "" {
		o.Title = o.Name
	}
	if slices.ContainsFunc(r.result.List, func(other Objective) bool { return other.Name == o.Name }) {
		r.fail("metadata.name", "%s: want a unique name for each SLO", o.Name)
	}

	if m := d.Spec.BudgetingMethod; m != "Occurrences" {
		r.fail("spec.budgetingMethod", "%q: want Occurrences", m)
	}
	r.readIndicator(d.Spec.Indicator, &o)

	if w := d.Spec.TimeWindow; len(w) != 1 || !w[0].IsRolling {
		r.fail("spec.timeWindow", "want a single rolling window, such as [ { duration: 30d, isRolling: true } ]")
	} else {
		o.Window = Days(w[0].Duration)
		if o.Window < time.Hour || o.Window > 30*24*time.Hour {
			r.fail("spec.timeWindow[0].duration", "%q: want 1h to 30d, such as 7d or 4w", w[0].Duration)
		}
	}

	if t := d.Spec.Objectives; len(t) != 1 {
		r.fail("spec.objectives", "%d objectives: want exactly one, such as [ { target: 0.99 } ]", len(t))
	} else {
		r.readTarget(t[0], &o)
	}

	r.result.List = append(r.result.List, o)
}

func (r *objectivesReader) readTarget(t sloTarget, o *Objective) {
	key, form, value := "spec.objectives[0].target", "at least 0.5 and less than 1, such as 0.99", t.Target
	if t.TargetPercent != 0 {
		key, form, value = "spec.objectives[0].targetPercent", "at least 50 and less than 100, such as 99",
			t.TargetPercent
		o.Target = t.TargetPercent / 100
		if t.Target != 0 {
			r.fail(key, "want target or targetPercent, not both")
		}
	} else {
		o.Target = t.Target
	}
	if !(o.Target >= 0.5 && o.Target <= 0.999999) { // NaN is neither
		r.fail(key, "%v: want %s", value, form)
	}
}

// readIndicator reads the measure of an objective and its limit.
func (r *objectivesReader) readIndicator(d sloIndicator, o *Objective) {
	const metric = "spec.indicator.spec.ratioMetric"
	const source = metric + ".raw.metricSource"
	if d.Spec.RatioMetric.RawType != "success" {
		r.fail(metric+".rawType", "%q: want success", d.Spec.RatioMetric.RawType)
	}

	from := d.Spec.RatioMetric.Raw.MetricSource
	if from.Type != "" && from.Type != "parley" {
		r.fail(source+".type", "%q: want parley", from.Type)
	}

	o.Measure = from.Spec.Measure
	if !slices.Contains(measures, o.Measure) {
		r.fail(source+".spec.measure", "%q: want one of %s", o.Measure, strings.Join(measures, ", "))
	}

	o.Within.Times = 1
	if from.Spec.Within != "" && o.Measure == Availability {
		r.fail(source+".spec.within", "%q: want none for %s, which counts seconds", from.Spec.Within, Availability)
	} else if from.Spec.Within != "" {
		var err error
		if o.Within, err = parseLimit(from.Spec.Within); err != nil {
			r.fail(source+".spec.within", "%v", err)
		}
	}

	if o.Within.OneWay {
		if o.Measure != BetweenRegions {
			r.fail(source+".spec.within", "%q: one_way only applies to %s: want a duration such as 30ms",
				from.Spec.Within, BetweenRegions)
		}
		r.refs = append(r.refs, struct{ place, name string }{r.keyPositions[source], from.Ref})
	}
}

// checkAll checks the references between documents.
func (r *objectivesReader) checkAll() {
	if len(r.result.List) == 0 {
		r.errors = append(r.errors, fmt.Errorf("%s: no SLO is defined", r.file))
	}
	for _, ref := range r.refs {
		if ref.name != r.source || r.source == "" {
			r.errors = append(r.errors, fmt.Errorf("%s: "+
				"spec.indicator.spec.ratioMetric.raw.metricSource.metricSourceRef: %q: "+
				"want the name of the DataSource that defines one_way (%q)", ref.place, ref.name, r.source))
		}
	}
}

// Days parses a duration of OpenSLO: a whole number with m, h, d or w. It returns 0 if text is invalid.
func Days(text string) time.Duration {
	units := map[byte]time.Duration{'m': time.Minute, 'h': time.Hour, 'd': 24 * time.Hour, 'w': 7 * 24 * time.Hour}
	if text == "" {
		return 0
	}
	n, err := strconv.ParseUint(text[:len(text)-1], 10, 16)
	if err != nil {
		return 0
	}
	return time.Duration(n) * units[text[len(text)-1]]
}
