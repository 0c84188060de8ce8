package main

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
)

func newSLO() *cobra.Command {
	c := &cobra.Command{
		Use:   "slo",
		Short: "Report on service-level objectives, and generate alerts and dashboards",
		Long: `Report on service-level objectives, and generate alerts and dashboards from them.

Objectives are defined in an OpenSLO file. "parley slo objectives" prints the built-in one.`,
		Example: `  parley slo report --since 24h
  parley slo rules > parley.rules.yml`,
		Args: cobra.NoArgs,
	}
	c.AddCommand(newSLOCheck(), newSLODashboard(), newSLOObjectives(), newSLOReport(), newSLORules(), newSLOTrace())
	return c
}

func newSLOCheck() *cobra.Command {
	return &cobra.Command{
		Use:   "check [FILE]",
		Short: "Validate an objectives file and print its objectives",
		Long: `Validate an objectives file and print its objectives, one line per region or pair of regions, and
its prices for traffic. Each error is printed on its own line. Without FILE, print the built-in objectives.`,
		Example: "  parley slo check slo.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			file := ""
			if len(args) > 0 {
				file = args[0]
			}
			o, err := config.LoadObjectives(file)
			if err != nil {
				return err
			}

			if with := o.WithAvailability(); with != o {
				notef(cmd, "%s has no objective for availability. Reports add one of 99.9%%, but it has no alerts. "+
					"To define your own, copy it from parley slo objectives", file)
			}

			if err := printObjectives(cmd.OutOrStdout(), o); err != nil {
				return err
			}
			return printPrices(cmd.OutOrStdout(), o.Prices)
		},
	}
}

func printObjectives(out io.Writer, o *config.Objectives) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "OBJECTIVE\tFROM\tTO\tTARGET\tWITHIN\tWINDOW\n")

	for _, objective := range o.List {
		line := func(from, to string, limit time.Duration) {
			within := "any time"
			if limit > 0 {
				within = limit.String()
			}
			if objective.Measure == config.Availability {
				within = "-"
			}
			share := strconv.FormatFloat(100*objective.Target, 'g', 8, 64)
			fmt.Fprintf(w, "%s\t%s\t%s\t%s%%\t%s\t%v days\n",
				objective.Name, from, to, share, within, objective.Window.Hours()/24)
		}

		if objective.Measure != config.BetweenRegions {
			line("each region", "-", objective.Within.Plus)
			continue
		}
		if !objective.Within.OneWay {
			line("each region", "other regions", objective.Within.Plus)
			continue
		}

		for _, from := range o.Regions() {
			for _, to := range o.Regions() {
				if limit, ok := o.Limit(objective, from, to); ok {
					line(from, to, limit)
				}
			}
		}
		if o.DefaultOneWay > 0 {
			line("any region", "unlisted regions", objective.Within.Of(o.DefaultOneWay))
		}
	}

	return w.Flush()
}

// printPrices prints the prices of traffic, if there are any.
func printPrices(out io.Writer, prices config.Prices) error {
	if len(prices.List) == 0 {
		return nil
	}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "\nTraffic between regions has the first price that matches (1 GB is 10^9 bytes):\n")
	fmt.Fprint(w, "FROM\tTO\tPRICE PER GB\n")
	for _, p := range prices.List {
		fmt.Fprintf(w, "%s\t%s\t%s %s\n", cmp.Or(p.From, "any region"), cmp.Or(p.To, "any region"),
			strconv.FormatFloat(p.PerGB, 'f', -1, 64), prices.Currency)
	}
	if _, hasDefault := prices.PerGB("", ""); !hasDefault {
		fmt.Fprint(w, "any region\tany region\tnone: left out of the cost\n")
	}
	return w.Flush()
}
