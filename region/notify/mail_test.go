package notify

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/parley-chat/parley/internal/test/mailtest"
)

func TestMailIsSentToTheConfiguredPortAlone(t *testing.T) {
	t.Parallel()
	for url, address := range map[string]string{
		"smtp://mail.example.net": "mail.example.net:587", "smtps://mail.example.net": "mail.example.net:465",
		"smtp://mail.example.net:2525": "mail.example.net:2525", "smtp://[::1]:2525": "[::1]:2525",
	} {
		for _, insecure := range []bool{false, true} {
			client, err := (&Mail{URL: url, Insecure: insecure}).client()
			require.NoError(t, err)
			var dialled []string
			refuse := func(_ context.Context, _, address string) (net.Conn, error) {
				dialled = append(dialled, address)
				return nil, errors.New("connection refused")
			}
			require.NoError(t, mail.WithDialContextFunc(refuse)(client))
			require.ErrorContains(t, client.DialWithContext(t.Context()), "connection refused")
			require.Equal(t, []string{address}, dialled, "%s, insecure: %v", url, insecure)
		}
	}
}

func TestMailIsNotSentWithoutTLS(t *testing.T) {
	t.Parallel()
	_, address, _ := strings.Cut(mailtest.New(t).URL, "://")
	for _, scheme := range []string{"smtp://", "smtps://"} {
		m := &Mail{URL: scheme + address, From: "chat@example.net"}
		require.ErrorContains(t, m.send(t.Context(), "bob@example.net", "hello", "hello", "1"), address+": ")
	}
}

// A server that has accepted a message may disconnect without an answer to QUIT. That is no reason to send it again.
func TestAcceptedMailIsNotRepeated(t *testing.T) {
	t.Parallel()
	m := &Mail{URL: mailtest.New(t).URL, From: "chat@example.net", Insecure: true}
	require.NoError(t, m.send(t.Context(), "bob@example.net", "hello", "hello", "1"))
}

func TestOnlyRepliesAboutTheRecipientAreBlamedOnThem(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		command, reply string
		isRefused      bool
	}{
		{"RCPT", "550 5.1.1 <sender@example.net>: Recipient address rejected: User unknown in relay table", true},
		{"RCPT", "556 5.1.10 Domain does not accept mail", true},
		{"RCPT", "552 5.2.2 Mailbox full", true},
		{"RCPT", "550 Unrouteable address", true},
		{"RCPT", "450 4.1.1 Try again later", false},
		{"RCPT", "553 5.7.1 <chat@example.net>: Sender address rejected: not owned by user parley", false},
		{"RCPT", "550 5.1.0 <chat@example.net>: Sender address rejected: User unknown", false},
		{"RCPT", "554 5.7.1 Access denied", false},
		{"RCPT", "554 5.7.1 Client host [10.5.2.3] blocked", false},
		{"RCPT", "550 Sender verify failed", false},
		{"RCPT", "550 relay not permitted", false},
		{"RCPT", "530 Must issue a STARTTLS command first", false},
		{"MAIL", "550 no such mailbox", false},
		{"DATA", "554 Transaction failed", false},
		{".", "554 Message rejected: Email address is not verified", false},
	} {
		server := mailtest.New(t)
		server.Reply(c.command, c.reply)
		m := &Mail{URL: server.URL, From: "chat@example.net", Insecure: true}
		err := m.send(t.Context(), "sender@example.net", "hello", "hello", "1")
		require.ErrorContains(t, err, c.reply[4:])
		require.Equal(t, c.isRefused, errors.Is(err, errRefused), c.reply)
	}
}

func TestMailPrefersPlainOverTLS(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		offered string
		hasTLS  bool
		want    string // "" for an error
	}{
		{"SCRAM-SHA-256 CRAM-MD5 LOGIN PLAIN", true, "PLAIN"},
		{"GSSAPI NTLM LOGIN", true, "LOGIN"},
		{"CRAM-MD5", true, "CRAM-MD5"},
		{"XOAUTH2", true, ""},
		{"PLAIN LOGIN CRAM-MD5", false, "CRAM-MD5"},
		{"PLAIN LOGIN", false, ""},
	} {
		server := &smtp.ServerInfo{Name: "mail.example.net", TLS: c.hasTLS, Auth: strings.Fields(c.offered)}
		mechanism, _, err := (&mailAuth{user: "parley", password: "secret"}).Start(server)
		require.Equal(t, c.want, mechanism, "%+v", c)
		require.Equal(t, c.want == "", err != nil, "%+v: %v", c, err)
	}
}

func TestMailSignsInToALocalServerWithoutTLS(t *testing.T) {
	t.Parallel()
	server := mailtest.New(t)
	server.Reply("EHLO", "250-mailtest\r\n250 AUTH PLAIN")
	server.Reply("AUTH", "235 welcome")
	url := strings.Replace(server.URL, "://", "://parley@", 1)
	m := &Mail{URL: url, Password: "secret", From: "chat@example.net", Insecure: true}
	require.NoError(t, m.send(t.Context(), "bob@example.net", "hello", "hello", "1"))
	server.Reply("AUTH", "535 5.7.8 wrong password")
	err := m.send(t.Context(), "bob@example.net", "hello", "hello", "2")
	require.ErrorContains(t, err, "wrong password")
	require.NotErrorIs(t, err, errRefused)
}

func TestMailHasNothingThatStrictServersReject(t *testing.T) {
	t.Parallel()
	server := mailtest.New(t)
	server.Reply("EHLO", "250-mailtest\r\n250 SMTPUTF8")
	m := &Mail{URL: server.URL, From: `"Chat @ Work" <chat@example.net>`, Insecure: true}
	m.OwnURL = "https://chat.example.net:8443"
	require.NoError(t, m.send(t.Context(), "bob@example.net", "hello", "hello", "1"))
	sent := server.Next()
	require.Equal(t,
		[]string{"EHLO chat.example.net", "MAIL FROM:<chat@example.net>", "RCPT TO:<bob@example.net>", "DATA"},
		sent.Commands)
	require.Equal(t, m.From, sent.Header.Get("From"))
	require.Regexp(t, `^<\w+@example\.net>$`, sent.ID)

	require.NoError(t, m.send(t.Context(), "zoë@example.net", "hello", "hello", "2"))
	require.Contains(t, server.Next().Commands, "MAIL FROM:<chat@example.net> SMTPUTF8")
	require.Contains(t, (&Mail{OwnURL: "http://parley-0"}).helloName(), ".")
}

func TestInternationalDomainsNeedNoSMTPUTF8(t *testing.T) {
	t.Parallel()
	server := mailtest.New(t)
	m := &Mail{URL: server.URL, From: "Chat <chat@münchen.example>", Insecure: true}
	require.NoError(t, m.send(t.Context(), "Bob@Bücher.example", "hello", "hello", "1"))
	sent := server.Next()
	require.Subset(t, sent.Commands,
		[]string{"MAIL FROM:<chat@xn--mnchen-3ya.example>", "RCPT TO:<Bob@xn--bcher-kva.example>"})
	require.Equal(t, "<Bob@xn--bcher-kva.example>", sent.Header.Get("To"))
	require.Equal(t, `"Chat" <chat@xn--mnchen-3ya.example>`, sent.Header.Get("From"))
}
