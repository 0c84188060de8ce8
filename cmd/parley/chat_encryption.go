package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/terminal/chatlogin"
	"github.com/parley-chat/parley/internal/terminal/linechat"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/event"
)

// encryptionTimeout is how long a command of parley chat encryption may go without progress.
const encryptionTimeout = time.Minute

func newChatEncryption() *cobra.Command {
	var (
		access     chatAccess
		with       string
		keepsLinks bool
		list       strings.Builder
	)
	for _, c := range chate2e.Commands() {
		if c.Name == "recover" {
			c.Args = ""
		}
		fmt.Fprintf(&list, "  %-20s  %s\n", c.Name+" "+c.Args, c.Help)
	}
	c := &cobra.Command{
		Use:   "encryption --url URL [--with CONVERSATION] [COMMAND]",
		Short: "Manage end-to-end encryption on this machine (beta)",
		Long: `Manage your keys, devices and encrypted conversations. In the full-screen interface, /encryption has
the same commands:

` + list.String() + `
recover prompts for the recovery code, or reads it from the input. dm and room print the ID of the
conversation. members, add, admit, remove and leave apply to the conversation in --with. reset, revoke
and verify change nothing until you run the command that they print, nor does admit without names.
If members would stay whom the departing user added, remove and leave also ask in a terminal. In a
script, they act at once, and list those members on standard error.

Keys are stored in parley/keys in your configuration directory, for each URL and user. Anyone who can
read them can read your encrypted messages. You sign in as for parley chat.

End-to-end encryption is in beta, and hasn't had an independent audit.`,
		Example: `  parley chat encryption --url https://chat.example.net setup
  parley chat encryption --url https://chat.example.net recover < recovery-code
  parley chat encryption --url https://chat.example.net room plans bob carol`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, words []string) error {
			var conv event.Conv
			token, err := access.signIn(cmd)
			if err != nil {
				return err
			}
			if with != "" {
				if conv, err = event.ParseConv(with); err != nil {
					return usagef("--with: %w", err)
				}
			}
			if len(words) > 0 && words[0] == "recover" {
				if len(words) > 1 {
					return usagef("recover: other users of this machine can see arguments: pass the code in the input")
				}
				code, err := readRecoveryCode(cmd)
				if err != nil {
					return err
				}
				words = append(words, code)
			}
			if keepsLinks {
				if len(words) == 0 || words[0] != "remove" {
					return usagef("--keep-link: want the command remove")
				}
				words = append(words, chate2e.KeepLink)
			}
			return runEncryption(cmd, access.url, token, conv, words)
		},
	}
	access.addFlags(c)
	c.Flags().StringVar(&with, "with", "", "ID of the encrypted `CONVERSATION` to which the command applies")
	c.Flags().BoolVar(&keepsLinks, "keep-link", false, "with remove, keep the invite links that the users joined with")
	c.MarkFlagsMutuallyExclusive("token", "token-file", "user")
	return c
}

func readRecoveryCode(cmd *cobra.Command) (string, error) {
	if in := terminalOf(cmd.InOrStdin()); in != nil {
		return chatlogin.AskIn(in, cmd.ErrOrStderr())(cmd.Context(), "Recovery code: ")
	}
	line, err := bufio.NewReader(textfile.NewReader(cmd.InOrStdin())).ReadString('\n')
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return strings.TrimSpace(line), err
}

// canAsk reports whether a person in a terminal would see a question that is printed to out.
func canAsk(cmd *cobra.Command, out io.Writer) bool {
	return terminalOf(cmd.InOrStdin()) != nil && terminalOf(out) != nil
}

// runEncryption connects, runs a command, and prints its result.
func runEncryption(
	cmd *cobra.Command, url string, token func(context.Context) (string, error), conv event.Conv, words []string,
) error {
	c, err := client.New(client.Config{URLs: []string{url}, Token: token, Device: "terminal", Compression: true})
	if err != nil {
		return &usageError{err}
	}
	defer c.Close()

	session := chate2e.New(c, chate2e.Config{
		Dir: chate2e.DefaultDir(url), Prefix: linechat.EncryptionCommand, IsScript: !canAsk(cmd, cmd.OutOrStdout()),
	})
	defer session.Close()

	ctx, cancel := stall.WithTimeout(cmd.Context(), c, encryptionTimeout)
	defer cancel()
	if _, err := c.Connected(ctx); err != nil {
		return fmt.Errorf("cannot connect to %s: %w", url, err)
	}

	r, err := session.Run(ctx, conv, words...)
	if err != nil {
		return err
	}
	for _, line := range r.Warnings {
		_, _ = fmt.Fprintln(cmd.ErrOrStderr(), line) // the command has succeeded anyway
	}

	lines := append([]string{r.Title}, r.Lines...)
	if r.Conversation != nil {
		lines = []string{r.Conversation.ID.String()}
	}
	if r.Confirm != nil {
		confirm := strings.Join(r.Confirm, " ")
		if conv.IsEncrypted() {
			confirm = "--with " + conv.String() + " " + confirm
		}
		lines = append(lines, "", "To confirm, run: "+linechat.EncryptionCommand+" --url "+url+" "+confirm)
	}

	_, err = fmt.Fprintln(cmd.OutOrStdout(), strings.Join(lines, "\n"))
	if err == nil && r.IsUnfinished { // the next command mustn't take it for done
		return errors.New("nothing has changed yet: run the printed command to confirm")
	}
	return err
}
