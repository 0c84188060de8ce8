package rabbitmqtest

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/retry"
)

// Server is a server that can be stopped and started again. Its user is guest, with the password guest.
type Server struct {
	Address string

	t   testing.TB
	env []string
	cmd *exec.Cmd // nil while it is stopped
}

func freePort(t testing.TB) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	_, port, err := net.SplitHostPort(l.Addr().String())
	require.NoError(t, err)
	return port
}

// Start starts a server, which ends with the test.
func Start(t testing.TB) *Server {
	t.Helper()
	dir, port, names := t.TempDir(), freePort(t), freePort(t)
	s := &Server{t: t, Address: "127.0.0.1:" + port, env: append(os.Environ(),
		"HOME="+dir, "ERL_EPMD_ADDRESS=127.0.0.1", "ERL_EPMD_PORT="+names, "RABBITMQ_NODENAME=parley@localhost",
		"RABBITMQ_MNESIA_BASE="+dir, "RABBITMQ_LOG_BASE="+dir,
		"RABBITMQ_CONF_ENV_FILE="+filepath.Join(dir, "none"), "RABBITMQ_CONFIG_FILE="+filepath.Join(dir, "rabbitmq"),
		"RABBITMQ_ENABLED_PLUGINS_FILE="+filepath.Join(dir, "plugins"),
		"RABBITMQ_NODE_IP_ADDRESS=127.0.0.1", "RABBITMQ_NODE_PORT="+port, "RABBITMQ_DIST_PORT="+freePort(t),
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-kernel inet_dist_use_interface {127,0,0,1}",
	)}

	epmd := exec.CommandContext(context.WithoutCancel(t.Context()), "epmd", "-port", names, "-address", "127.0.0.1") //nolint:gosec // a free port
	require.NoError(t, epmd.Start())
	t.Cleanup(func() { // after the server, which would start another one
		_ = epmd.Process.Kill()
		_ = epmd.Wait()
	})

	t.Cleanup(func() { s.Stop(syscall.SIGKILL) })
	s.Restart()
	return s
}

// Restart starts a stopped server, and waits until it accepts connections.
func (s *Server) Restart() {
	s.t.Helper()
	s.cmd = exec.CommandContext(context.WithoutCancel(s.t.Context()), "/usr/lib/rabbitmq/bin/rabbitmq-server")
	s.cmd.Env, s.cmd.SysProcAttr = s.env, &syscall.SysProcAttr{Setpgid: true}
	require.NoError(s.t, s.cmd.Start())
	require.NoError(s.t, s.Dial().Close())
}

// Stop sends a signal to the server, and waits until it has ended.
func (s *Server) Stop(how syscall.Signal) {
	if s.cmd != nil {
		_ = syscall.Kill(-s.cmd.Process.Pid, how) // with the processes that it has started
		_ = s.cmd.Wait()
		s.cmd = nil
	}
}

// Dial connects to the server once it has started.
func (s *Server) Dial() *amqp.Connection {
	s.t.Helper()
	for began := time.Now(); ; retry.Sleep(s.t.Context(), 100*time.Millisecond) {
		connection, err := amqp.Dial("amqp://guest:guest@" + s.Address)
		if err == nil {
			return connection
		}
		require.Less(s.t, time.Since(began), 2*time.Minute, err)
	}
}
