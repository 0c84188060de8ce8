package main

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transport/wan"
)

func newWAN(api *admin.Client) *cobra.Command {
	var change admin.WANChange
	c := &cobra.Command{
		Use: "wan (--from REGION --to REGION (--delay 200ms | --kbit 1000 | --cut | --reset) | --isolate " +
			"REGION | --reset)",
		Short: "Change the emulated network between the regions of parley dev",
		Long: `Change the emulated network between the regions of parley dev.

--delay sets the one-way delay from one region to another, and --kbit limits the bandwidth in each
direction. --cut blocks the link in both directions, or in one with --one-way; traffic then takes a
detour through a third region. --isolate cuts all of a region's links. --reset undoes these changes,
for one link or, without --from and --to, for all.`,
		Example: `  parley admin wan --from us-east --to eu-west --delay 200ms
  parley admin wan --from us-east --to eu-west --kbit 1000
  parley admin wan --from us-east --to eu-west --cut
  parley admin wan --isolate eu-west
  parley admin wan --reset`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkWANFlags(cmd.Flags(), change); err != nil {
				return err
			}
			if err := api.ChangeWAN(cmd.Context(), change); err != nil {
				return err
			}
			return printf(cmd, "%s\n", describeWANChange(change))
		},
	}
	f := c.Flags()
	f.StringVar(&change.From, "from", "", "source `REGION`")
	f.StringVar(&change.To, "to", "", "destination `REGION`")
	f.DurationVar(&change.Delay, "delay", 0, "one-way delay from the source to the destination")
	f.Float64Var(&change.BandwidthKbit, "kbit", 0, "bandwidth in each direction, in kbit/s")
	f.BoolVar(&change.Cut, "cut", false, "block all traffic in both directions")
	f.BoolVar(&change.Reset, "reset", false, "undo a cut and restore the initial delays and bandwidth")
	f.BoolVar(&change.OneWay, "one-way", false, "with --cut: block only traffic from the source to the destination")
	f.StringVar(&change.Isolate, "isolate", "", "cut all links of a `REGION`")
	return c
}

func checkWANFlags(flags *pflag.FlagSet, change admin.WANChange) error {
	given := 0
	for _, name := range []string{"delay", "kbit", "cut", "isolate", "reset"} {
		if flags.Changed(name) {
			given++
		}
	}

	if _, err := wan.FromKbit(change.BandwidthKbit); err != nil && flags.Changed("kbit") {
		return usagef("--kbit: %v", err)
	}

	switch {
	case given != 1:
		return usagef("want exactly one of --delay, --kbit, --cut, --isolate or --reset")
	case change.OneWay && !change.Cut:
		return usagef("--one-way requires --cut")
	case flags.Changed("isolate"):
		if change.Isolate == "" || change.From != "" || change.To != "" {
			return usagef("--isolate: want a region, without --from or --to")
		}
	case (change.From == "" || change.To == "") && !change.ResetsAll():
		return usagef("want the link's two regions in --from and --to")
	}

	return nil
}

func describeWANChange(c admin.WANChange) string {
	link := c.From + " and " + c.To
	switch {
	case c.Isolate != "":
		return c.Isolate + ": cut off from all other regions"
	case c.Cut && c.OneWay:
		return link + ": cut, one way"
	case c.Cut:
		return link + ": cut"
	case c.ResetsAll():
		return "all links: initial delays restored"
	case c.Reset:
		return link + ": initial delays restored"
	case c.BandwidthKbit != 0:
		return fmt.Sprintf("%s: limited to %.0f kbit/s in each direction", link, c.BandwidthKbit)
	}
	return fmt.Sprintf("%s: delay of %s, one way", link, c.Delay)
}
