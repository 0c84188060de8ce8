package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/region/notify"
)

func newPushKey() *cobra.Command {
	file := ""
	c := &cobra.Command{
		Use:   "push-key --out FILE",
		Short: "Generate the key that signs Web Push notifications",
		Long: `Generate the VAPID key that signs Web Push notifications, for the notifications.push_key_file setting.

All nodes in all regions need the same file. Browsers subscribe with its public key, so if you replace
the key, every user has to turn notifications on again. An existing file is never overwritten.`,
		Example: `  parley push-key --out push.key`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := notify.NewPushKey()
			if err != nil {
				return err
			}
			f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
			if err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			_, err = fmt.Fprintln(f, key)
			if err := errors.Join(err, f.Close()); err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			return printf(cmd, "%s: use it as notifications.push_key_file on all nodes\n", file)
		},
	}
	c.Flags().StringVar(&file, "out", "", "`FILE` to write the key to")
	requireFlags(c, "out")
	return c
}
