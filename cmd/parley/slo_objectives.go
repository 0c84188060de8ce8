package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

func newSLOObjectives() *cobra.Command {
	var (
		api      admin.Client
		measured bool
		update   string
	)
	c := &cobra.Command{
		Use:   "objectives",
		Short: "Print the built-in objectives file, or set its latencies from measurements",
		Long: `Print the built-in objectives file, to use as a template.

With --measured, one_way lists every pair of your regions, with half of the round trip that the regions
have measured on their direct link, rounded up to a millisecond. Run it while the network is healthy.

With --update, write those latencies to an existing file instead. Its comments, its objectives and the
latencies of other regions stay.`,
		Example: `  parley slo objectives > slo.yaml
  parley slo objectives --measured > slo.yaml
  parley slo objectives --measured --update slo.yaml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !measured {
				if update != "" || cmd.Flags().Changed("admin") {
					return usagef("--update and --admin: want --measured with them")
				}
				return printf(cmd, "%s", config.SLO())
			}

			regions, err := api.Regions(cmd.Context())
			if err != nil {
				return err
			}
			delays, err := oneWayDelays(regions)
			if err != nil {
				return err
			}

			if update != "" {
				return updateObjectives(cmd, update, delays)
			}
			text, err := config.SLOWith(delays)
			if err != nil {
				return err
			}
			return printf(cmd, "%s", text)
		},
	}
	f := c.Flags()
	addAdminFlag(f, &api)
	f.BoolVar(&measured, "measured", false, "take one_way from the measured round trips between all regions")
	f.StringVar(&update, "update", "", "with --measured: update this objectives `FILE` instead of printing one")
	return c
}

// updateObjectives sets the one-way delays in a file. It writes in place, so that the file keeps the owner and the
// permissions with which nodes read it.
func updateObjectives(cmd *cobra.Command, file string, delays map[string]map[string]time.Duration) error {
	old, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("--update: %w", err)
	}
	text, err := config.UpdateOneWay(file, old, delays)
	if err != nil {
		return err
	}
	if bytes.Equal(text, old) {
		return printf(cmd, "%s is up to date.\n", file)
	}

	if err := os.WriteFile(file, text, 0o600); err != nil {
		return fmt.Errorf("--update: %w", err)
	}
	return printf(cmd, "Updated %s. Generate the alert rules again, and restart the nodes that read it.\n", file)
}

// oneWayDelays returns the delay of each pair of regions, under the name that sorts first.
func oneWayDelays(list admin.RegionList) (map[string]map[string]time.Duration, error) {
	links := make(map[string]map[string]admin.LinkStatus)
	isRegion := make(map[string]bool)
	for _, r := range list.Regions {
		isRegion[r.Region] = true
		if r.Status == nil {
			continue
		}
		links[r.Region] = make(map[string]admin.LinkStatus)
		for _, l := range r.Status.Links {
			links[r.Region][l.Region] = l
			isRegion[l.Region] = true
		}
	}
	names := slices.Sorted(maps.Keys(isRegion))
	if len(names) < 2 {
		return nil, errors.New("--measured: this is the only region, so there are no round trips to measure")
	}

	delays := make(map[string]map[string]time.Duration)
	var unknown []string
	for i, from := range names[:len(names)-1] {
		delays[from] = make(map[string]time.Duration)
		for _, to := range names[i+1:] {
			ms := directRoundTripMS(links[from][to], links[to][from])
			if ms == 0 {
				unknown = append(unknown, from+" and "+to)
			}
			delays[from][to] = time.Duration(math.Ceil(ms/2)) * time.Millisecond
		}
	}
	if len(unknown) > 0 {
		return nil, fmt.Errorf("no direct round trip is known between %s: "+
			"try again when parley status shows these links as ready, without a detour", strings.Join(unknown, ", "))
	}
	return delays, nil
}

// directRoundTripMS returns the shorter round trip that the two ends of a link have measured, or 0 if neither has.
// Earlier versions report only their latest sample, which counts if there is no smoothed value.
func directRoundTripMS(ends ...admin.LinkStatus) float64 {
	var smoothed, samples []float64
	for _, l := range ends {
		if l.DirectRoundTripMS > 0 {
			smoothed = append(smoothed, l.DirectRoundTripMS)
		}
		if l.RoundTripMS > 0 && l.Via == "" && !l.Congested {
			samples = append(samples, l.RoundTripMS)
		}
	}

	switch {
	case len(smoothed) > 0:
		return slices.Min(smoothed)
	case len(samples) > 0:
		return slices.Min(samples)
	}
	return 0
}
