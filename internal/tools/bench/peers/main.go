package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"
)

// system is a chat or messaging system that this program measures.
type system struct {
	name  string
	nodes int
	run   func(ctx context.Context, l load) (*figures, error)
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	workloads := flag.String("workloads", "rooms,fanout,idle",
		"comma-separated workloads of parley bench; three-node systems only run rooms")
	rates := flag.String("rates", "500,2000,5000,10000",
		"comma-separated message rates (per second) for the rooms workload")
	duration := flag.Duration("duration", 30*time.Second, "duration of each run")
	rounds := flag.Int("rounds", 3, "number of runs per system and load; the median and the range are reported")
	parley := flag.String("parley", "parley", "path to the parley binary")
	only := flag.String("only", "", "comma-separated systems to run: parley, parley-search, centrifugo-redis, "+
		"centrifugo-memory, parley-3, parley-3-search, nats-3 (default all)")
	flag.Parse()

	if *rounds < 1 {
		return fmt.Errorf("-rounds %d: want at least 1", *rounds)
	}
	loads, err := parseLoads(*workloads, *rates, *duration)
	if err != nil {
		return err
	}
	systems, err := selectSystems(*only, []system{
		{"parley", 1, parleySystem{*parley, 1, false}.run},
		{"parley-search", 1, parleySystem{*parley, 1, true}.run},
		{"centrifugo-redis", 1, centrifugo{redis: true}.run},
		{"centrifugo-memory", 1, centrifugo{}.run},
		{"parley-3", 3, parleySystem{*parley, 3, false}.run},
		{"parley-3-search", 3, parleySystem{*parley, 3, true}.run},
		{"nats-3", 3, runNATS},
	})
	if err != nil {
		return err
	}
	t := newTable(os.Stdout)
	var failures []error
	for _, l := range loads {
		runs := make(map[string][]*figures)
		for round := range *rounds {
			for _, s := range systems {
				if s.nodes > 1 && l.workload != "rooms" {
					continue
				}
				f, err := s.run(ctx, l)
				if ctx.Err() != nil {
					return context.Cause(ctx)
				}
				if err != nil {
					failures = append(failures, fmt.Errorf("%s, %v: %w", s.name, l, err))
				}
				fmt.Fprintf(os.Stderr, "%v, round %d: %s: %v\n", l, round+1, s.name, f)
				runs[s.name] = append(runs[s.name], f)
			}
		}
		t.add(l, systems, runs)
	}
	return errors.Join(t.flush(), errors.Join(failures...))
}

// parseLoads returns the loads that the flags name.
func parseLoads(workloads, rates string, duration time.Duration) (loads []load, err error) {
	for workload := range strings.SplitSeq(workloads, ",") {
		workload = strings.TrimSpace(workload)
		switch workload {
		case "rooms":
			for text := range strings.SplitSeq(rates, ",") {
				rate, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
				if err != nil || rate <= 0 {
					return nil, fmt.Errorf("-rates: %q: want positive numbers", text)
				}
				loads = append(loads, load{
					workload:    workload,
					connections: 200,
					members:     10,
					rate:        rate,
					duration:    duration,
				})
			}
		case "fanout":
			loads = append(loads, load{
				workload:    workload,
				connections: 1000,
				members:     1000,
				rate:        10,
				duration:    duration,
			})
		case "idle":
			loads = append(loads, load{workload: workload, connections: 9500, rate: 1000, duration: duration})
		default:
			return nil, fmt.Errorf("-workloads: %q: want rooms, fanout or idle", workload)
		}
	}
	return loads, nil
}

// selectSystems returns the systems with some names, or all for "".
func selectSystems(names string, all []system) (selected []system, err error) {
	if names == "" {
		return all, nil
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(all, func(s system) bool { return s.name == strings.TrimSpace(name) })
		if i < 0 {
			return nil, fmt.Errorf("-only: %q: want one of the systems that -help lists", name)
		}
		selected = append(selected, all[i])
	}
	return selected, nil
}
