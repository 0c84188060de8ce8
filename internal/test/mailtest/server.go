package mailtest

import (
	"bufio"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Server is a mail server. It refuses recipients whose address begins with "unknown", and answers QUIT by
// disconnecting.
type Server struct {
	URL string // for notify.Mail, which has to be Insecure

	t        testing.TB
	received chan Message
	replies  sync.Map // by command
	once     sync.Map // likewise
}

// Message is an e-mail with a plain text.
type Message struct {
	ID, To, Subject, Text string
	Header                mail.Header
	Commands              []string // of its connection, up to DATA
}

// New starts a server, which runs until the end of the test.
func New(t testing.TB) *Server {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // closed at the end of the test
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })

	s := &Server{URL: "smtp://" + l.Addr().String(), t: t, received: make(chan Message, 100)}
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go s.serve(conn) // ends with the connection
		}
	}()
	return s
}

// Reply replaces the reply to a command, such as RCPT. The command "." is the end of a message.
func (s *Server) Reply(command, reply string) { s.replies.Store(command, reply) }

// ReplyOnce is Reply for the next time that a client sends a command other than ".".
func (s *Server) ReplyOnce(command, reply string) { s.once.Store(command, reply) }

// Next waits for the next message.
func (s *Server) Next() Message {
	s.t.Helper()
	select {
	case m := <-s.received:
		return m
	case <-time.After(time.Minute):
		s.t.Fatal("no email arrived")
		return Message{}
	}
}

// Received returns how many messages wait for Next.
func (s *Server) Received() int { return len(s.received) }

// serve answers the commands of RFC 5321 that a client needs.
func (s *Server) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	r := bufio.NewReader(conn)
	// A client that has gone ends the next read.
	answer := func(line string) { _, _ = io.WriteString(conn, line+"\r\n") }
	answer("220 mailtest")

	var to string
	var commands []string
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			return
		}
		line = strings.TrimSpace(line)
		verb, _, _ := strings.Cut(strings.ToUpper(line), " ")
		commands = append(commands, line)

		reply, ok := s.once.LoadAndDelete(verb)
		if !ok {
			reply, ok = s.replies.Load(verb)
		}
		if ok {
			answer(fmt.Sprint(reply))
			continue
		}

		switch verb {
		case "RCPT":
			to = strings.Trim(line[len("RCPT TO:"):], "<> ")
			if strings.HasPrefix(to, "unknown") {
				answer("550 no such mailbox")
				continue
			}
			answer("250 ok")
		case "DATA":
			answer("354 go on")
			m := s.read(r, to)
			m.Commands = commands
			if reply, ok := s.replies.Load("."); ok {
				answer(fmt.Sprint(reply))
				continue
			}
			s.received <- m
			answer("250 ok")
		case "QUIT":
			return
		default:
			answer("250 ok")
		}
	}
}

// read reads a message up to the line with a dot.
func (s *Server) read(r *bufio.Reader, to string) Message {
	var all strings.Builder
	for {
		line, err := r.ReadString('\n')
		if err != nil || line == ".\r\n" {
			break
		}
		all.WriteString(strings.TrimPrefix(line, "."))
	}

	m, err := mail.ReadMessage(strings.NewReader(all.String()))
	if err != nil {
		s.t.Errorf("invalid email: %v", err)
		return Message{}
	}

	body := m.Body
	if strings.EqualFold(m.Header.Get("Content-Transfer-Encoding"), "quoted-printable") {
		body = quotedprintable.NewReader(body)
	}
	text, err := io.ReadAll(body)
	if err != nil {
		s.t.Errorf("invalid email: %v", err)
	}

	return Message{
		ID:      m.Header.Get("Message-Id"),
		To:      to,
		Subject: m.Header.Get("Subject"),
		Text:    strings.ReplaceAll(string(text), "\r\n", "\n"),
		Header:  m.Header,
	}
}
