package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/region/transport/wan"
)

// controlWAN adds the control of dev's emulated network to an admin listener.
func controlWAN(mux *http.ServeMux, network *wan.WAN) {
	route(mux, "POST /wan", func(_ context.Context, c wanChange) (struct{}, error) { return struct{}{}, c.apply(network) })
}

// wanChange is the request of admin wan.
type wanChange struct {
	From    string        `json:"from"`
	To      string        `json:"to"`
	Cut     bool          `json:"cut,omitempty"`
	Reset   bool          `json:"reset,omitempty"`
	Delay   time.Duration `json:"delay,omitempty"`
	OneWay  bool          `json:"one_way,omitempty"` // with Cut
	Isolate string        `json:"isolate,omitempty"` // a region, instead of the other fields
}

func (c wanChange) apply(network *wan.WAN) error {
	switch {
	case c.Isolate != "":
		return network.Isolate(c.Isolate)
	case c.Cut && c.OneWay:
		return network.CutOneWay(c.From, c.To)
	case c.Cut:
		return network.Cut(c.From, c.To)
	case c.isResetOfAll():
		network.ResetAll()
		return nil
	case c.Reset:
		return network.Reset(c.From, c.To)
	}
	return network.SetDelay(c.From, c.To, c.Delay)
}

func (c wanChange) isResetOfAll() bool { return c.Reset && c.From == "" && c.To == "" }

// String describes the change.
func (c wanChange) String() string {
	link := c.From + " and " + c.To
	switch {
	case c.Isolate != "":
		return c.Isolate + ": cut off from all other regions"
	case c.Cut && c.OneWay:
		return link + ": cut, one way"
	case c.Cut:
		return link + ": cut"
	case c.isResetOfAll():
		return "all links: initial delays restored"
	case c.Reset:
		return link + ": initial delays restored"
	}
	return fmt.Sprintf("%s: delay of %s, one way", link, c.Delay)
}

func newAdmin() *cobra.Command {
	admin := ""
	c := &cobra.Command{
		Use:   "admin",
		Short: "Inspect and change running nodes",
		Long: `Inspect and change running nodes.

A node on another machine requires a credential from its admin.credentials_file or admin.read_credentials_file. All commands with --admin read it
from the file that PARLEY_CREDENTIAL_FILE names, or from the variable PARLEY_CREDENTIAL.`,
		Example: `  parley admin locate --user bob
  parley admin wan --from us-east --to eu-west --cut
  parley admin wan --admin http://127.0.0.1:9081 --help`,
		Args: cobra.NoArgs,
	}
	c.PersistentFlags().StringVar(&admin, "admin", "http://127.0.0.1:9080", "`URL` of a node's admin listener")
	c.AddCommand(
		newBackup(&admin), newDisconnect(&admin), newErase(&admin), newFailover(&admin), newFinalizeUpgrade(&admin), newLocate(&admin), newRehome(&admin), newRevoke(&admin),
		newBots(&admin), newDeactivate(&admin), newReactivate(&admin),
		newVoters(&admin), newWan(&admin), newWhere(&admin),
	)
	c.AddCommand(newBind(&admin), newUnbind(&admin), newRemoveRegion(&admin))
	return c
}

func newWan(admin *string) *cobra.Command {
	var change wanChange
	c := &cobra.Command{
		Use:   "wan (--from REGION --to REGION (--delay 200ms | --cut | --reset) | --isolate REGION | --reset)",
		Short: "Change the emulated network between the regions of parley dev",
		Long: `Change the emulated network between two regions of parley dev. --delay sets the one-way delay from the first region to the other. --cut blocks
both directions, or with --one-way only that one. Traffic then takes a detour through a third region. --isolate cuts all links of a region.
--reset undoes cuts and restores the initial delays: between two regions, or without --from and --to between all.`,
		Example: `  parley admin wan --from us-east --to eu-west --delay 200ms
  parley admin wan --from us-east --to eu-west --cut
  parley admin wan --isolate eu-west
  parley admin wan --reset`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			given := 0
			for _, flag := range []string{"delay", "cut", "isolate", "reset"} {
				if cmd.Flags().Changed(flag) {
					given++
				}
			}
			switch {
			case given != 1:
				return usagef("want one of --delay, --cut, --isolate and --reset")
			case change.OneWay && !change.Cut:
				return usagef("--one-way: want it with --cut")
			case cmd.Flags().Changed("isolate"):
				if change.Isolate == "" || change.From != "" || change.To != "" {
					return usagef("--isolate: want a region, and neither --from nor --to")
				}
			case (change.From == "" || change.To == "") && !change.isResetOfAll():
				return usagef("want the two regions of a link in --from and --to")
			}
			if _, err := callAdmin[struct{}](cmd.Context(), *admin, "/wan", change); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), change)
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&change.From, "from", "", "first `REGION`")
	f.StringVar(&change.To, "to", "", "other `REGION`")
	f.DurationVar(&change.Delay, "delay", 0, "one-way delay from the first region to the other")
	f.BoolVar(&change.Cut, "cut", false, "block all traffic, in both directions")
	f.BoolVar(&change.Reset, "reset", false, "undo a cut and restore the initial delays")
	f.BoolVar(&change.OneWay, "one-way", false, "with --cut: block only the traffic from the first region to the other")
	f.StringVar(&change.Isolate, "isolate", "", "cut all links of a `REGION`")
	return c
}
