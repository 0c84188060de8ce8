package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/internal/terminal/chatlogin"
	"github.com/parley-chat/parley/internal/terminal/linechat"
	"github.com/parley-chat/parley/internal/terminal/screen"
	"github.com/parley-chat/parley/internal/text/textfile"
)

func newChat() *cobra.Command {
	var (
		access                            chatAccess
		with                              string
		frames, plain, signOut, encrypted bool
		timeout                           time.Duration
	)
	c := &cobra.Command{
		Use:   "chat --url URL [--user NAME | --token-file FILE] [--with USER|'#ROOM'|CONVERSATION]",
		Short: "Chat in the terminal",
		Long: `Chat in a full-screen terminal interface. Ctrl-K opens or starts a conversation, PgUp scrolls back,
? shows all shortcuts, and pressing Ctrl-C twice quits. Type @name to mention a user, @room for
all members, or @here for those who are active. Tab completes names. /upload sends a file, and /save
saves one. On exit, the command lists any unsent messages and exits with status 1 if there are any.
Set NO_COLOR to turn off colors.

With --plain, or if the input or output is not a terminal, the command sends each input line to the
recipient in --with, and prints the messages from all of the user's conversations. It exits at the
end of the input, once the server has acknowledged all messages. It keeps trying to connect unless
you set --timeout. The printed lines are for people: they don't name the conversation, and line
breaks are replaced. Scripts that read messages should use --json.

With --json, it prints each frame from the server on its own line, and sends input lines that start
with { as frames. Their ids must be less than 4294967296. It exits once the server has responded to
all of them, with status 1 if any was rejected.

With --encrypted, --with opens your end-to-end encrypted conversation with a user. To set up encryption,
enter /encryption, or see "parley chat encryption --help".

The first time, you sign in through your browser, or with --user and your password. Over SSH or with
--no-browser, open the printed link on any device and paste its code. The session is remembered for
this URL, also in scripts, until it expires or you run the command with --sign-out, which also deletes
your encryption keys from this machine. If they may be your only ones, it asks first in a terminal.

To use a token from "parley token" instead, pass it in --token-file, which is reread on each
connection, or in the PARLEY_TOKEN environment variable. --token also works, but exposes the token to
anyone who can list processes on the machine.`,
		Example: `  parley chat --url https://chat.example.net
  parley chat --url https://chat.example.net --user alice
  echo hello | PARLEY_TOKEN=$TOKEN parley chat --url http://127.0.0.1:8080 --with bob --timeout 30s
  echo deployed | parley chat --url https://chat.example.net --with '#releases'
  parley chat --url http://127.0.0.1:8080 --token-file token --json < frames`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			url := access.url
			if signOut {
				return signOutOfChat(cmd, url)
			}
			if encrypted && with == "" {
				return usagef("--encrypted: no recipient: set --with")
			}
			if timeout < 0 {
				return usagef("--timeout %s: want a duration such as 30s, or 0 to keep trying", timeout)
			}
			signIn, err := access.signIn(cmd)
			if err != nil {
				return err
			}
			in, out := terminalOf(cmd.InOrStdin()), terminalOf(cmd.OutOrStdout())
			var chat interface{ Run(context.Context) error }
			if in != nil && out != nil && !plain && !frames && os.Getenv("TERM") != "dumb" {
				chat, err = screen.New(screen.Config{
					Client: client.Config{
						URLs: []string{url}, Roam: true, Token: signIn, Device: "terminal", Compression: true,
					},
					With:      with,
					Encrypted: encrypted,
					KeysDir:   chate2e.DefaultDir(url),
					In:        in,
					Out:       out,
					Notes:     cmd.ErrOrStderr(),
				})
			} else {
				chat, err = linechat.New(linechat.Config{
					URL:       url,
					Token:     signIn,
					With:      with,
					Encrypted: encrypted,
					KeysDir:   chate2e.DefaultDir(url),
					Frames:    frames,
					Timeout:   timeout,
					In:        cmd.InOrStdin(),
					Out:       cmd.OutOrStdout(),
					Notes:     cmd.ErrOrStderr(),
				})
			}
			if err != nil {
				return &usageError{err}
			}
			if err = chat.Run(cmd.Context()); errors.Is(err, linechat.ErrNoRecipient) {
				return &usageError{err}
			}
			return err
		},
	}
	access.addFlags(c)
	f := c.Flags()
	f.BoolVar(&signOut, "sign-out", false, "end the remembered session and exit")
	f.StringVar(&with, "with", "", "`USER`, '#room' or conversation ID to open, or to send the input to")
	f.BoolVar(&encrypted, "encrypted", false, "use the end-to-end encrypted conversation for --with")
	f.BoolVar(&plain, "plain", false, "use line mode even in a terminal")
	f.BoolVar(&frames, "json", false, "print every frame, and send frames from the input")
	f.DurationVar(&timeout, "timeout", 0, "in line mode, fail after `DURATION` without a connection (default: never)")
	c.MarkFlagsMutuallyExclusive("token", "token-file", "user", "sign-out")
	c.AddCommand(newChatEncryption())
	return c
}

// chatAccess has the flags that say where and how to sign in.
type chatAccess struct {
	url, token, tokenFile, user string
	noBrowser                   bool
}

func (a *chatAccess) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&a.url, "url", "", "`URL` of a region or node")
	f.StringVar(&a.user, "user", "", "sign in with the password of the user `NAME`")
	f.BoolVar(&a.noBrowser, "no-browser", false, "print the sign-in link instead of opening it")
	f.StringVar(&a.token, "token", "", "token from parley token; visible to other users of this machine")
	f.StringVar(&a.tokenFile, "token-file", "", "`FILE` that contains the token (default: $PARLEY_TOKEN)")
	requireFlags(c, "url")
}

// signIn returns the source of the client's token, and signs in if there is none.
func (a *chatAccess) signIn(cmd *cobra.Command) (func(context.Context) (string, error), error) {
	token, err := tokenFrom(a.token, a.tokenFile)
	if a.user != "" || errors.Is(err, errNoToken) {
		return sessionToken(cmd, a.url, a.user, a.noBrowser)
	}
	return token, err
}

// newChatLogin returns the user's access to a server. It prompts only if the input and the error output are a terminal.
func newChatLogin(cmd *cobra.Command, url string, noBrowser bool) (*chatlogin.Login, error) {
	cfg := chatlogin.Config{URL: url, Dir: chatlogin.DefaultDir(), Out: cmd.ErrOrStderr()}
	if in := terminalOf(cmd.InOrStdin()); in != nil && terminalOf(cfg.Out) != nil {
		cfg.Ask = chatlogin.AskIn(in, cfg.Out)
	}
	if !noBrowser {
		cfg.Browse = chatlogin.Browse
	}
	login, err := chatlogin.New(cfg)
	if err != nil {
		return nil, usagef("--url: %w", err)
	}
	return login, nil
}

// sessionToken returns the token of the remembered session, and signs in if there is none.
func sessionToken(cmd *cobra.Command, url, user string, noBrowser bool) (func(context.Context) (string, error), error) {
	login, err := newChatLogin(cmd, url, noBrowser)
	if err != nil {
		return nil, err
	}
	token, err := login.Token(cmd.Context(), user)
	if errors.Is(err, chatlogin.ErrSignedOut) {
		return nil, errNoToken
	}
	return client.StaticToken(token), err
}

var errNoToken = usagef("no token: set --token-file or PARLEY_TOKEN, or run parley chat in a terminal to sign in")

// tokenFrom returns the source of the client's token: the flag, a file, or the environment.
func tokenFrom(token, file string) (func(context.Context) (string, error), error) {
	if token == "" && file == "" {
		var err error
		if token, err = config.Variable("PARLEY_TOKEN"); err != nil {
			return nil, err
		}
	}

	switch {
	case file == "-":
		return nil, usagef("--token-file -: standard input is for messages: use a file or PARLEY_TOKEN")
	case file == "" && token == "":
		return nil, errNoToken
	case file == "":
		return client.StaticToken(strings.TrimSpace(token)), nil
	}

	read := func(context.Context) (string, error) { return textfile.ReadSecret(file) }
	if _, err := read(context.Background()); err != nil {
		return nil, fmt.Errorf("--token-file: %w", err)
	}
	return read, nil
}

// terminalOf returns the terminal behind a stream, or nil.
func terminalOf(stream any) *os.File {
	if w, ok := stream.(io.Writer); ok {
		stream = unescaped(w)
	}
	if f, ok := stream.(*os.File); ok && term.IsTerminal(f.Fd()) {
		return f
	}
	return nil
}
