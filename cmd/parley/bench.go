package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/tools/bench/workload"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

const webHelp = `Simulate users who each have a room open in the web client. A sender signals typing three times
before each message. Every member sends a read mark a second after a message, watches the presence
of the others, and pings every 15 seconds. To raise --rate, raise --connections with it, so that
users still have time to type.

Without --url, it starts two regions as parley init configures them, and adds TLS for clients,
PostgreSQL, encryption at rest and standbys. It then also reports what a message costs: CPU time,
Raft entries, SQL write transactions and client traffic.

To size a deployment, give the users --conversations and let them --reconnect-every so often. With
--edges, the report separates the CPU time and memory of voters and edge nodes.`

const costsHelp = `Measure what an online user costs: ten minutes of an idle connection, a message with its typing
signals and read marks, and a reconnect with the requests of the first screen.

The deployment and the clients are those of parley bench web, with half of the pages hidden. Each
region has two edge nodes, and a client reconnects to the other one each time. A fifth of the
reconnects find a missed message.

The command measures four phases: clients send messages, the users with accounts reconnect, all
clients are silent, and all are gone. The first two last for --duration, and the others twice as
long. A cost is the difference to the next quieter phase.

The default rates suit two cores. Raise --rate and --resumes as far as the latencies stay low: at
low rates nothing is batched, so each unit costs more than in a busy region.`

func newBench() *cobra.Command {
	c := &cobra.Command{
		Use:   "bench WORKLOAD",
		Short: "Benchmark a deployment under load",
		Long: `Generate load through the public protocol and measure the latency that clients see.

The load is open-loop: each message has a scheduled send time, regardless of what happens to earlier
messages, and its latency runs from that time until a room member receives it. The command verifies
everything it receives. If a message is lost, duplicated, altered or out of order, it fails without
printing results.

Without --url, it starts nodes as processes on this machine, waits until their shards and leaders are
balanced, and also measures their CPU time, memory and disk use.`,
		Example: `  parley bench web
  parley bench web --connections 3000 --rate 5 --conversations 50 --reconnect-every 10m --edges 1
  parley bench rooms
  parley bench rooms --init --payload 71 --rate 2000
  parley bench rooms --nodes 3 --rate 2000 --duration 1m --html rooms.html
  parley bench rooms --nodes 9 --shards 12 --replicas 3
  parley bench rooms --url https://us-east.example.net --secret-file secret`,
	}
	const duration, payload = 30 * time.Second, 256
	web := newWorkload("Type, send and read as the web client does, in rooms that span two regions", workload.Config{
		Name: "web", Rate: 20, Duration: duration, Connections: 300, Members: 10, Payload: bench.ShortPayload,
		Init: true, Regions: 2,
	})
	web.Long = webHelp
	costs := newWorkload("Measure the cost of an idle connection, a message and a reconnect", workload.Config{
		Name: "costs", Rate: 60, Resumes: 20, Duration: 15 * time.Second, Connections: 3000, Members: 10,
		Payload: bench.ShortPayload, Init: true, Regions: 2, HalfHidden: true,
	})
	costs.Long = costsHelp
	c.AddCommand(
		web,
		costs,
		newWorkload("Send messages in rooms of ten members", workload.Config{
			Name: "rooms", Rate: 500, Duration: duration, Connections: 200, Members: 10, Payload: payload,
		}),
		newWorkload("Send messages in one room of a thousand members", workload.Config{
			Name: "fanout", Rate: 10, Duration: duration, Connections: 1000, Members: 1000, Payload: payload,
		}),
		newWorkload("Join thousands of users to one room while its host posts, next to a quiet room", workload.Config{
			Name: "event", Rate: 20, Duration: duration, Connections: 5000, Members: 1, Payload: payload,
			QueueDelay: config.Defaults().Limits.QueueDelay,
		}),
		newWorkload("Send messages in rooms that span regions", workload.Config{
			Name: "regions", Rate: 200, Duration: duration, Connections: 90, Members: 9, Payload: payload,
		}),
		newWorkload("Send messages from all regions while homes follow their users there", workload.Config{
			Name: "homes", Rate: 50, Duration: 90 * time.Second, Connections: 300, Members: 10, Payload: payload,
		}),
		newWorkload("Drop and resume connections while other clients send", workload.Config{
			Name: "resume", Rate: 500, Resumes: 50, Duration: duration, Connections: 200, Members: 10, Payload: payload,
		}),
		newWorkload("Open new connections", workload.Config{
			Name: "connect", Rate: 1000, Connections: 5000,
		}),
		newWorkload("Drop all connections at once and reconnect", workload.Config{
			Name: "storm", Rate: 1000, Connections: 5000, Reconnects: 1000,
		}),
		newWorkload("Send more messages than a node can process, in rooms of ten members", workload.Config{
			Name: "overload", Rate: 20000, Duration: 15 * time.Second, Connections: 200, Members: 10, Payload: payload,
			QueueDelay: 100 * time.Millisecond,
		}),
		newWorkload("Hold idle connections", workload.Config{
			Name: "idle", Rate: 1000, Duration: duration, Connections: 5000,
		}),
	)
	return c
}

// newWorkload returns the command for a workload. cfg has its defaults.
func newWorkload(short string, cfg workload.Config) *cobra.Command {
	var jsonFile, htmlFile string
	c := &cobra.Command{
		Use:   cfg.Name,
		Short: short,
		Example: fmt.Sprintf(`  parley bench %[1]s --connections %[2]d
  parley bench %[1]s --json %[1]s.json --html %[1]s.html`, cfg.Name, 2*cfg.Connections),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if (cfg.Name == "fanout" || cfg.Name == "event") && !cmd.Flags().Changed("members") {
				cfg.Members = cfg.Connections
			}
			if err := cfg.Check(); err != nil {
				return &usageError{err}
			}

			ctx, stop := localnode.CancelOnHangup(cmd.Context())
			defer stop()
			r, err := workload.Run(ctx, cfg, cmd.ErrOrStderr())
			if r == nil {
				return err
			}
			return errors.Join(writeBenchReport(cmd.OutOrStdout(), r, jsonFile, htmlFile), err)
		},
	}
	addLoadFlags(c.Flags(), &cfg)
	addNodeFlags(c.Flags(), &cfg)
	c.Flags().StringVar(&jsonFile, "json", "", "write the results as JSON to `FILE`, or to standard output with -")
	c.Flags().StringVar(&htmlFile, "html", "", "write an HTML page with latency over time to `FILE`")
	return c
}

// addLoadFlags adds the flags that shape a workload's load.
func addLoadFlags(f *pflag.FlagSet, cfg *workload.Config) {
	switch {
	case cfg.Name == "event":
		f.Float64Var(&cfg.Rate, "rate", cfg.Rate, "messages per second from the host")
	case cfg.Members > 0:
		f.Float64Var(&cfg.Rate, "rate", cfg.Rate, "messages per second, across all rooms")
		f.IntVar(&cfg.Members, "members", cfg.Members, "members per room")
	default:
		f.Float64Var(&cfg.Rate, "rate", cfg.Rate, "new connections per second")
	}

	if cfg.Name == "regions" {
		f.IntVar(&cfg.Span, "span", 0, "regions that each room has members in (default: as many as possible)")
	}
	if cfg.Payload > 0 {
		f.IntVar(&cfg.Payload, "payload", cfg.Payload, "bytes per message")
	}
	if cfg.Resumes > 0 {
		f.Float64Var(&cfg.Resumes, "resumes", cfg.Resumes, "dropped connections per second")
	}
	if cfg.Duration > 0 {
		f.DurationVar(&cfg.Duration, "duration", cfg.Duration, "how long to apply the load")
	}

	f.IntVar(&cfg.Connections, "connections", cfg.Connections, "number of connections, each with its own user")
	f.BoolVar(&cfg.Binary, "binary", false, "use protobuf frames instead of JSON")
	if cfg.Name == "connect" || cfg.Name == "storm" {
		f.IntVar(&cfg.Watch, "watch", 0,
			"users that each client watches; a client counts as connected once it has all their statuses")
	}
	if cfg.Name == "web" || cfg.Name == "storm" {
		f.IntVar(&cfg.Conversations, "conversations", 0,
			"direct conversations and rooms to give each user first; clients then load them as the web client does")
	}
	if cfg.Name == "web" {
		f.DurationVar(&cfg.ReconnectEvery, "reconnect-every", 0, "average time between two reconnects of a client")
		f.BoolVar(&cfg.HalfHidden, "half-hidden", false, "hide half of the pages, which then send no read marks")
	}
	if cfg.Name == "costs" {
		f.IntVar(&cfg.Accounts, "accounts", 200, "users who have --conversations, and reconnect")
		f.IntVar(&cfg.Conversations, "conversations", 50, "direct conversations and rooms in each account")
		f.DurationVar(&cfg.Warmup, "warmup", 4*time.Second, "how long each phase runs before it is measured")
	}
}

// addNodeFlags adds the flags that select or configure the nodes under test.
func addNodeFlags(f *pflag.FlagSet, cfg *workload.Config) {
	f.StringVar(&cfg.Server, "server", "", "start the nodes with the parley binary at `PATH` (default: this one)")
	if cfg.Name == "homes" { // it needs regions with a short period, so it always starts its own
		f.StringVar(&cfg.WAN, "wan", "true", "one-way delay between the regions, or true for realistic ones")
		f.IntVar(&cfg.Regions, "regions", 3, "number of regions to start, with one node each")
		f.IntVar(&cfg.Shards, "shards", 1, "the nodes' log.shards")
		f.DurationVar(&cfg.Period, "period", 21*time.Second, "the nodes' homes.period")
		return
	}

	if cfg.Name == "costs" { // it reads the CPU time of each node
		f.IntVar(&cfg.Nodes, "nodes", 3, "number of voters in each region: 1, 3 or 5")
		f.IntVar(&cfg.Edges, "edges", 2, "edge nodes in each region, which get all its clients")
		f.IntVar(&cfg.Shards, "shards", config.Defaults().Log.Shards, "the nodes' log.shards")
		f.BoolVar(&cfg.Search, "search", true, "index messages for search")
		f.BoolVar(&cfg.Database, "database", true, "start PostgreSQL, which must be installed")
		f.StringVar(&cfg.ProfileDir, "profiles", "", "write a CPU profile of each node and phase to `DIR`")
		return
	}

	f.StringSliceVar(&cfg.URLs, "url", nil,
		"`URL` of a node, region or load balancer; repeat to spread the connections (default: start local nodes)")
	f.StringVar(&cfg.SecretFile, "secret-file", "", "with --url: `FILE` that contains the token signing secret")

	switch cfg.Name {
	case "web":
		f.IntVar(&cfg.Nodes, "nodes", 3, "without --url: number of nodes to start in each region: 1, 3 or 5")
		f.IntVar(&cfg.Edges, "edges", 0, "without --url: edge nodes to add to each region, which get all its clients")
		f.IntVar(&cfg.Shards, "shards", config.Defaults().Log.Shards, "without --url: the nodes' log.shards")
		f.BoolVar(&cfg.Search, "search", true, "without --url: index messages for search")
		f.BoolVar(&cfg.Database, "database", true, "without --url: start PostgreSQL, which must be installed")
		f.DurationVar(&cfg.Idle, "idle", 0,
			"without --url: how long to measure with idle clients first, to also report costs without that work")
		f.StringVar(&cfg.ProfileDir, "profiles", "", "without --url: write a CPU profile of each node to `DIR`")
		return
	case "rooms":
		f.BoolVar(&cfg.Init, "init", false,
			"configure the nodes with parley init and TLS, and report costs per message and the search index's lag")
		f.StringVar(&cfg.ProfileDir, "profiles", "", "with --init: write a CPU profile of each node to `DIR`")
	case "regions":
		f.StringVar(&cfg.WAN, "wan", "40ms", "without --url: one-way delay between the regions")
		f.IntVar(&cfg.Regions, "regions", 3, "without --url: number of regions to start, with one node each")
		f.IntVar(&cfg.Shards, "shards", 1, "without --url: the nodes' log.shards")
		f.DurationVar(&cfg.Idle, "idle", 0,
			"without --url: how long to measure the idle regions first, "+
				"to report the CPU time per message without theirs")
		return
	case "storm":
		f.BoolVar(&cfg.Init, "init", false, "configure the nodes with parley init and TLS")
		f.IntVar(&cfg.Edges, "edges", 0, "with --init: edge nodes to add, which get all clients")
		f.BoolVar(&cfg.Kill, "kill", false,
			"with --nodes 3: connect all clients to one node and kill it, so that they reconnect to the others")
		f.IntVar(&cfg.Reconnects, "reconnects", cfg.Reconnects,
			"without --url: the nodes' limits.reconnects_per_second")
	case "overload", "event":
		f.DurationVar(&cfg.QueueDelay, "queue-delay", cfg.QueueDelay,
			"without --url: the nodes' limits.queue_delay; 0 never rejects messages")
	}

	f.IntVar(&cfg.Nodes, "nodes", 1,
		"without --url: number of nodes to start: 1, 3 or 5, or any number with --replicas")
	f.IntVar(&cfg.Shards, "shards", config.Defaults().Log.Shards, "without --url: the nodes' log.shards")
	f.IntVar(&cfg.Replicas, "replicas", 0,
		"without --url: the nodes' log.replicas, 3 or 5 (default: every node has every shard)")
	f.BoolVar(&cfg.Search, "search", true, "without --url: index messages for search")
}

// writeBenchReport writes the requested files, and prints the report.
func writeBenchReport(out io.Writer, r *workload.Report, jsonFile, htmlFile string) error {
	if htmlFile != "" {
		if err := writeFile(htmlFile, r.WriteHTML); err != nil {
			return fmt.Errorf("--html: %w", err)
		}
	}
	if jsonFile == "-" {
		return writeJSON(out, r)
	}
	if jsonFile != "" {
		if err := writeFile(jsonFile, func(w io.Writer) error { return writeJSON(w, r) }); err != nil {
			return fmt.Errorf("--json: %w", err)
		}
	}
	return r.WriteTable(out)
}
