package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/slo/sloreport"
)

// maxListedTraces bounds --limit of slo trace.
const maxListedTraces = 10_000

// traceOptions are the flags of slo trace.
type traceOptions struct {
	api    admin.Client
	period periodFlags
	pair   sloreport.Pair
	limit  int
	asJSON bool
}

func newSLOTrace() *cobra.Command {
	var o traceOptions
	c := &cobra.Command{
		Use:   "trace [ID]",
		Short: "List the slowest deliveries, or show where one spent its time",
		Long: `List the slowest deliveries, the slowest first. With an ID from the list or from a report, print that
delivery as a waterfall, with the time and the nodes of each stage.

Regions keep a few of the slowest deliveries of every minute for 35 days, up to a minute ago. A trace has no
content, user or conversation.`,
		Example: `  parley slo trace --since 1h --from us-east --to eu-west
  parley slo trace --since 2026-03-14T22:00:00Z --until 2026-03-14T22:05:00Z
  parley slo trace 69b5da6c9a8ef475`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return o.show(cmd, args[0])
			}
			return o.list(cmd)
		},
	}
	f := c.Flags()
	addAdminFlag(f, &o.api)
	o.period.add(f, "24h")
	f.StringVar(&o.pair.From, "from", "", "only messages that were sent in `REGION`")
	f.StringVar(&o.pair.To, "to", "", "only deliveries in `REGION`")
	f.IntVar(&o.limit, "limit", 20, "maximum number of traces")
	f.BoolVar(&o.asJSON, "json", false, "print the result as JSON")
	return c
}

// list prints the slowest traces that match the flags.
func (o *traceOptions) list(cmd *cobra.Command) error {
	search, err := o.search(time.Now())
	if err != nil {
		return err
	}

	if err := o.api.Measurements(cmd.Context(), search.Since, search.AddPart); err != nil {
		return err
	}
	found := search.Result()

	for _, filter := range [][2]string{{"--from", o.pair.From}, {"--to", o.pair.To}} {
		// A region that was removed is unknown, but may still have traces.
		if name := filter[1]; name != "" && len(found.Traces) == 0 && !slices.Contains(found.Regions, name) {
			return usagef("%s %s: want one of %s", filter[0], name, strings.Join(found.Regions, ", "))
		}
	}
	warnMissingTraces(cmd, found.Missing)

	switch {
	case o.asJSON:
		return writeJSON(cmd.OutOrStdout(), found)
	case len(found.Traces) == 0:
		notef(cmd, "No traces in this period. Regions record them once a minute.")
		return nil
	}

	if err := found.Table(cmd.OutOrStdout()); err != nil {
		return err
	}
	notef(cmd, "\nTo see the stages of the slowest, run: parley slo trace %s", found.Traces[0].ID)
	return nil
}

// search returns the search that the flags describe.
func (o *traceOptions) search(now time.Time) (s *sloreport.TraceSearch, err error) {
	if o.limit < 1 || o.limit > maxListedTraces {
		return nil, usagef("--limit %d: want 1 to %d", o.limit, maxListedTraces)
	}
	s = &sloreport.TraceSearch{Pair: o.pair, Limit: o.limit}
	s.Since, s.Until, err = o.period.parse(now)
	return s, err
}

// show prints the trace with an ID.
func (o *traceOptions) show(cmd *cobra.Command, id string) error {
	for _, name := range []string{"since", "until", "from", "to", "limit"} {
		if cmd.Flags().Changed(name) {
			return usagef("--%s only applies to the list: want either an ID or --%[1]s", name)
		}
	}
	start, ok := sloreport.TraceStart(id)
	if !ok {
		return usagef(`ID %q: want 16 hexadecimal digits, as "parley slo trace" lists them`, id)
	}

	search := &sloreport.TraceSearch{ID: id, Since: start, Until: start.Add(time.Second), Limit: 1}
	if err := o.api.Measurements(cmd.Context(), start, search.AddPart); err != nil {
		return err
	}

	found := search.Result()
	switch {
	case len(found.Traces) == 0:
		warnMissingTraces(cmd, found.Missing)
		return fmt.Errorf("trace %s not found: it would be from %s, and regions keep traces for %.0f days",
			id, start.Format(time.RFC3339), slo.Retention.Hours()/24)
	case o.asJSON:
		return writeJSON(cmd.OutOrStdout(), found.Traces[0])
	}
	return found.Traces[0].Waterfall(cmd.OutOrStdout())
}

func warnMissingTraces(cmd *cobra.Command, missing []sloreport.Missing) {
	for _, m := range missing {
		warnf(cmd, "traces of deliveries in %s are missing: %s", m.Region, m.Why)
	}
}
