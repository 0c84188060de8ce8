package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/region/keyring"
)

const distributeKeys = "Copy the file to all nodes in the region, and send them SIGHUP"

func newKeyring() *cobra.Command {
	c := &cobra.Command{
		Use:   "keyring",
		Short: "Create and rotate the keys for encryption at rest",
		Long: `Create and edit the file for the encryption.key_file setting. The first key in it encrypts the
database, files and backups, and all of them decrypt.

These commands change only the file. All nodes in a region need the same one, and read it again on
SIGHUP. parley status shows the progress of a rotation, and when a key can be retired.`,
		Example: `  parley keyring create encryption.keys
  parley keyring add encryption.keys --promote
  parley keyring retire encryption.keys 3fa85f64`,
		Args: cobra.NoArgs,
	}
	c.AddCommand(newKeyringCreate(), newKeyringAdd(), newKeyringPromote(), newKeyringRetire(), newKeyringList())
	return c
}

func newKeyringCreate() *cobra.Command {
	return &cobra.Command{
		Use:   "create FILE",
		Short: "Create a key file with one key",
		Long: `Create a key file with one random key. An existing file is never overwritten.

Keep a copy apart from your backups: without the key, nobody can read them.`,
		Example: `  parley keyring create encryption.keys`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := keyring.Generate()
			if err != nil {
				return err
			}
			if err := (keyring.Keys{key}).Create(args[0]); err != nil {
				return err
			}
			return printf(cmd, "Created key %s. Keep a copy of %s in a safe place, "+
				"and use it as encryption.key_file on all nodes in the region\n", key.ID(), args[0])
		},
	}
}

func newKeyringAdd() *cobra.Command {
	isPromoted := false
	c := &cobra.Command{
		Use:   "add FILE",
		Short: "Add a new key",
		Long: `Add a random key to a key file. It encrypts nothing until you promote it.

With --promote, a rotation takes one step: the region switches once all running nodes have the file.`,
		Example: `  parley keyring add encryption.keys --promote`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := keyring.ReadKeys(args[0])
			if err != nil {
				return err
			}
			key, err := keyring.Generate()
			if err != nil {
				return err
			}
			at, verb := len(keys), "Added"
			if isPromoted {
				at, verb = 0, "Added and promoted"
			}
			if err := slices.Insert(keys, at, key).Replace(args[0]); err != nil {
				return err
			}
			return printf(cmd, "%s key %s. Update your safe copy. %s\n", verb, key.ID(), distributeKeys)
		},
	}
	c.Flags().BoolVar(&isPromoted, "promote", false, "make the new key the one that encrypts")
	return c
}

func newKeyringPromote() *cobra.Command {
	return &cobra.Command{
		Use:   "promote FILE KEY",
		Short: "Make a key the one that encrypts",
		Long: `Move a key to the top of a key file. Once all running nodes in the region have the file, they encrypt
with that key, and rewrite existing data in the background.

To turn encryption off and decrypt everything, promote "plaintext".`,
		Example: `  parley keyring promote encryption.keys 3fa85f64`,
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, i, err := findKey(args[0], args[1])
			var key keyring.Key // plaintext, which the file need not list
			switch {
			case err == nil:
				key = keys[i]
				keys = slices.Delete(keys, i, i+1)
			case keys == nil || args[1] != keyring.Plaintext.String():
				return err
			}
			if err := slices.Insert(keys, 0, key).Replace(args[0]); err != nil {
				return err
			}
			return printf(cmd, "Promoted %s. %s\n", key.ID(), distributeKeys)
		},
	}
}

func newKeyringRetire() *cobra.Command {
	return &cobra.Command{
		Use:   "retire FILE KEY",
		Short: "Remove a key that is no longer in use",
		Long: `Remove a key from a key file, once parley status shows it as unused. Nodes reject a file that lacks a
key in use, so the previous file is kept as FILE.before-KEY. Delete it once they accept the new one.

Copies that Parley doesn't manage, such as dumps of the database, still need the key.`,
		Example: `  parley keyring retire encryption.keys 3fa85f64`,
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, i, err := findKey(args[0], args[1])
			if err != nil {
				return err
			}
			if i == 0 {
				return errors.New("KEY: it is the one that encrypts: promote another key first")
			}
			old := fmt.Sprintf("%s.before-%s", args[0], keys[i].ID())
			if err := keys.Replace(old); err != nil {
				return err
			}
			if err := slices.Delete(keys, i, i+1).Replace(args[0]); err != nil {
				return err
			}
			return printf(cmd, "Retired %s. %s. Once they accept it, delete %s\n", args[1], distributeKeys, old)
		},
	}
}

func newKeyringList() *cobra.Command {
	return &cobra.Command{
		Use:     "list FILE",
		Short:   "List the IDs of the keys",
		Long:    `List the IDs of the keys in a key file, one per line. The first one encrypts. IDs aren't secret.`,
		Example: `  parley keyring list encryption.keys`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := keyring.ReadKeys(args[0])
			for _, key := range keys {
				err = errors.Join(err, printf(cmd, "%s\n", key.ID()))
			}
			return err
		},
	}
}

// findKey returns the keys in a file, and the position of one. If only that key is missing, it returns the keys too.
func findKey(file, text string) (keys keyring.Keys, i int, err error) {
	id, err := keyring.ParseID(text)
	if err != nil {
		return nil, 0, fmt.Errorf("KEY: %w", err)
	}
	if keys, err = keyring.ReadKeys(file); err != nil {
		return nil, 0, err
	}
	i = keys.Index(id)
	if i < 0 {
		err = fmt.Errorf("KEY: %s is not in %s: see parley keyring list", id, file)
	}
	return keys, i, err
}
