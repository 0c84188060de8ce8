package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo/probe"
	"github.com/parley-chat/parley/internal/util/retry"
)

// probeOptions are the flags of probe.
type probeOptions struct {
	api               admin.Client
	secretFile        string
	configFile        string // instead of api and secretFile
	interval, timeout time.Duration
}

// minProbeInterval limits the rate of probe messages, because they are stored like all others.
const minProbeInterval = 10 * time.Second

func newProbe() *cobra.Command {
	var o probeOptions
	c := &cobra.Command{
		Use:   "probe (--config FILE | --secret-file FILE)",
		Short: "Send a test message between every pair of regions",
		Long: `Send a message from each region to every other region, as a client would, and wait for it to arrive.
This gives every region something to measure when there is no user traffic. The command exits with
status 1 if a message does not arrive. Unlike the probes with which regions measure each other's
availability, these messages are stored, and count as deliveries.

It gets the regions and their public URLs from a node. In each region, it signs in as the user
parley-probe.REGION, who shares a room with the other probe users. No other user can see them.

With --config, the secret and the admin address come from a node's configuration. The file is reread
at each sign-in, so rotating the secret needs no restart.

The AFTER column is the end-to-end time, including this command's own connections to the regions.
For the regions' own measurements, see "parley slo report".`,
		Example: `  parley probe --secret-file secret
  parley probe --config parley.yaml --every 5m   # run until stopped, as a service next to a node`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.complete(); err != nil {
				return err
			}
			return o.run(cmd)
		},
	}
	f := c.Flags()
	addAdminFlag(f, &o.api)
	f.StringVar(&o.secretFile, "secret-file", "", "`FILE` that contains the token signing secret")
	f.DurationVar(&o.interval, "every", 0, "repeat at this interval, even after failures; 0 runs once")
	f.DurationVar(&o.timeout, "within", 10*time.Second, "timeout for each message")
	f.StringVar(&o.configFile, "config", "", "a node's configuration `FILE`, instead of --secret-file and --admin")
	c.MarkFlagsOneRequired("config", "secret-file")
	c.MarkFlagsMutuallyExclusive("config", "secret-file")
	c.MarkFlagsMutuallyExclusive("config", "admin")
	return c
}

// complete validates the flags, and applies --config.
func (o *probeOptions) complete() error {
	if o.interval != 0 && o.interval < minProbeInterval {
		return usagef("--every %v: want 0 to run once, or at least %v, because each message is stored",
			o.interval, minProbeInterval)
	}
	if o.timeout <= 0 {
		return usagef("--within %v: want more than 0, such as 10s", o.timeout)
	}

	if o.configFile != "" {
		c, err := config.Load(o.configFile, os.Environ())
		if err != nil {
			return err
		}
		o.api.URL = admin.LocalURL(c.Admin.Listen)
	}

	_, err := o.key()
	return err
}

// key returns the key in --secret-file or --config. Of auth.keys it takes the first, which all nodes accept: during a
// rotation, the new key is added after the old one, and the old one is removed once all nodes have the new one.
// It skips the keys of participants.
func (o *probeOptions) key() (auth.Key, error) {
	if o.configFile == "" {
		secret, err := auth.ReadSecret(o.secretFile)
		if err != nil {
			return auth.Key{}, fmt.Errorf("--secret-file: %w", err)
		}
		return auth.Key{Secret: secret}, nil
	}

	c, err := config.Load(o.configFile, os.Environ())
	if err != nil {
		return auth.Key{}, err
	}

	for _, k := range c.Auth.Keys {
		if k.SecretFile != "" && auth.Role(k.Role) != auth.RoleParticipant {
			return auth.ReadKey(k.ID, k.SecretFile)
		}
	}

	return auth.Key{}, fmt.Errorf(
		"--config: %s: auth.keys has no key that can create conversations: use --secret-file and --admin instead",
		o.configFile)
}

func (o *probeOptions) run(cmd *cobra.Command) error {
	ctx, prober := cmd.Context(), probe.New(o.key)
	defer prober.Close()

	for {
		start := time.Now()
		var results []probe.Result
		s, err := o.api.Status(ctx)
		if err == nil {
			results = prober.Probe(ctx, s.ClientURLs(), o.timeout)
		}

		if ctx.Err() != nil && o.interval != 0 {
			return nil // it was stopped
		}
		if err == nil {
			err = printProbes(cmd.OutOrStdout(), results)
		}

		if o.interval == 0 {
			return err
		}
		if err != nil {
			if err := printf(cmd, "%v\n", err); err != nil {
				return err
			}
		}

		if !retry.Sleep(ctx, time.Until(start.Add(o.interval))) {
			return nil
		}
	}
}

// printProbes prints the result of each message. It returns an error if one did not arrive.
func printProbes(out io.Writer, results []probe.Result) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "FROM\tTO\tAFTER\tSTATE")
	var undelivered error
	for _, r := range results {
		after, state := fmt.Sprintf("%d ms", r.Latency.Milliseconds()), "arrived"
		if r.Err != nil {
			after, state, undelivered = "-", r.Err.Error(), errors.New("some messages did not arrive")
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", r.From, r.To, after, state)
	}
	return cmp.Or(w.Flush(), undelivered)
}
