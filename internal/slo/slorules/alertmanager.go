package slorules

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/parley-chat/parley/config"
)

// alertmanagerFile has the parts of alertmanager.yml that users merge into their own.
type alertmanagerFile struct {
	Route        route         `yaml:"route"`
	Receivers    []receiver    `yaml:"receivers"`
	InhibitRules []inhibitRule `yaml:"inhibit_rules"`
}

type route struct {
	Matchers      []string `yaml:"matchers,omitempty"`
	Receiver      string   `yaml:"receiver,omitempty"`
	GroupBy       []string `yaml:"group_by,omitempty,flow"`
	GroupWait     string   `yaml:"group_wait,omitempty"`
	GroupInterval string   `yaml:"group_interval,omitempty"`
	Repeat        string   `yaml:"repeat_interval,omitempty"`
	Routes        []route  `yaml:"routes,omitempty"`
}

type receiver struct {
	Name string `yaml:"name"`
}

type inhibitRule struct {
	Source []string `yaml:"source_matchers"`
	Target []string `yaml:"target_matchers"`
	Equal  []string `yaml:"equal,flow"`
}

// deploymentLabel is the external label that keeps deployments apart if they share an Alertmanager. It may be absent.
const deploymentLabel = "deployment"

// discard is the receiver that notifies nobody.
const discard = "parley-discard"

// WriteAlertmanager writes the routes and inhibition rules that send one page for each fault to cfg.Receiver. They need
// the rules that Write writes for the same cfg.
func WriteAlertmanager(out io.Writer, cfg Config) error {
	w := &writer{Config: cfg}
	f := alertmanagerFile{Receivers: []receiver{{discard}}}
	pages := route{Receiver: cfg.Receiver}
	var names []string
	for _, p := range pagePolicies {
		names = append(names, p.alert)
		pages.Routes = append(pages.Routes, w.route(p))
		f.InhibitRules = append(f.InhibitRules, w.inhibitRules(p)...)
	}
	pages.Matchers = []string{matcher("alertname", names...), matcher("severity", page)}
	f.Route.Routes = []route{{Matchers: []string{matcher("alertname", knownCause)}, Receiver: discard}, pages}
	return writeYAML(out, "Add these three lists to those in alertmanager.yml, with the routes first.", f)
}

// IsAlertmanagerFile reports whether a text is an output of WriteAlertmanager, and not a whole configuration, which
// has a default receiver.
func IsAlertmanagerFile(text []byte) bool {
	var f alertmanagerFile
	return yaml.UnmarshalWithOptions(text, &f, yaml.Strict()) == nil &&
		f.Route.Receiver == "" && slices.Equal(f.Receivers, []receiver{{discard}})
}

// route returns the route that groups the instances of an alert into one page.
func (w *writer) route(p pagePolicy) route {
	// An alert that joins an existing group, or whose inhibition ends, waits for the interval instead.
	wait := w.time(w.wait(p))
	r := route{
		Matchers:      []string{matcher("alertname", p.alert)},
		GroupBy:       []string{deploymentLabel, "alertname"},
		GroupWait:     wait,
		GroupInterval: wait,
	}
	if !p.isGlobal {
		r.GroupBy = append(r.GroupBy, "region")
	}

	// Alertmanager doesn't record that a muted alert has ended. If the alert had paged before it was muted, its next
	// occurrence counts as the same one, and waits for this interval.
	if len(p.causes) > 0 {
		r.Repeat = "30m"
	}

	return r
}

// inhibitRules returns the rules that mute a symptom, one for each scope of its causes.
func (w *writer) inhibitRules(p pagePolicy) []inhibitRule {
	var scopes []scope
	causes := make(map[scope][]string)
	for _, c := range p.causes {
		for _, s := range c.scopes {
			if !slices.Contains(scopes, s) {
				scopes = append(scopes, s)
			}
			causes[s] = append(causes[s], c.alert)
		}
	}

	var all []inhibitRule
	for _, s := range scopes {
		r := inhibitRule{
			Source: []string{
				matcher("alertname", knownCause), matcher("symptom", p.alert), matcher("cause", causes[s]...),
			},
			Target: []string{matcher("alertname", p.alert), matcher("severity", page)},
			Equal:  append([]string{deploymentLabel}, strings.Fields(s.equal)...),
		}
		if s.isOnlySignIns {
			r.Target = append(r.Target, matcher("slo", w.signInObjectives()...))
		}
		all = append(all, r)
	}

	return all
}

// signInObjectives returns the names of the objectives for connects and resumes.
func (w *writer) signInObjectives() []string {
	var names []string
	for _, o := range w.Objectives.List {
		if o.Measure == config.Connecting || o.Measure == config.Resuming {
			names = append(names, o.Name)
		}
	}
	return names
}

// matcher returns a matcher for a label that has one of some values.
func matcher(label string, values ...string) string {
	if len(values) == 1 {
		return fmt.Sprintf("%s=%q", label, values[0])
	}
	return fmt.Sprintf("%s=~%q", label, strings.Join(values, "|"))
}
