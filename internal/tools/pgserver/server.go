package pgserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// User is a server's superuser.
	User = "parley"
	// Port is the number in the name of a server's socket. Clients assume it, unless PGPORT is set.
	Port = 5432

	// startTimeout and stopTimeout bound the wait for a server's recovery, and for its last checkpoint.
	startTimeout = time.Minute
	stopTimeout  = 30 * time.Second

	duplicateDatabase = "42P04" // an SQLSTATE
)

// Server is a PostgreSQL server that can be stopped and started. Its methods are called by one goroutine at a time,
// except for URL, SocketDir and Command.
type Server struct {
	dir     string              // has the data directory and the log
	temp    string              // has the socket; the same as dir, unless the server is durable
	sockets string              // the directories with a socket, separated by commas
	user    *syscall.Credential // nil for the user of this process
	process *process            // nil while it is stopped
}

// New creates and starts a server whose data is temporary, and isn't synced to disk. Remove ends it.
func New(ctx context.Context) (*Server, error) {
	return newTemporary(ctx, func(s *Server) error { return s.createData(ctx) })
}

// NewStandby is like New, but the new server replicates this one.
func (s *Server) NewStandby(ctx context.Context) (*Server, error) {
	return newTemporary(ctx, func(standby *Server) error {
		out, err := standby.Command("pg_basebackup", "--pgdata=data", "--dbname="+s.URL("postgres"),
			"--write-recovery-conf", "--checkpoint=fast", "--no-sync").CombinedOutput()
		if err != nil {
			return fmt.Errorf("pg_basebackup: %w\n%s", err, out)
		}
		return nil
	})
}

// newTemporary starts a server in a temporary directory, once createData has filled that.
func newTemporary(ctx context.Context, createData func(*Server) error) (*Server, error) {
	s := &Server{}
	if os.Geteuid() == 0 {
		s.user = nobody()
	}
	if err := s.createTemp(); err != nil {
		return nil, err
	}
	s.dir = s.temp

	if err := createData(s); err != nil {
		return nil, errors.Join(err, s.Remove())
	}
	if err := s.Start(ctx); err != nil {
		return nil, errors.Join(err, s.Remove())
	}
	return s, nil
}

// Open starts a durable server, which keeps its data in dir. It creates the server if necessary, and recovers it after
// a crash. Remove ends it.
func Open(ctx context.Context, dir string) (s *Server, err error) {
	s = &Server{}
	if s.dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	if s.user, err = handOver(s.dir); err != nil {
		return nil, err
	}
	if err := s.createData(ctx); err != nil {
		return nil, err
	}

	if err := s.createTemp(); err != nil { // only now, because no watchdog would remove it during initdb
		return nil, err
	}
	if err := s.Start(ctx); err != nil {
		return nil, errors.Join(err, s.Remove())
	}
	return s, nil
}

// createTemp creates the directory for the socket.
func (s *Server) createTemp() (err error) {
	s.temp, err = os.MkdirTemp("", "pg") // short, because the name of a socket must be
	if err != nil {
		return err
	}
	s.sockets = s.temp

	if s.user == nil {
		return nil
	}
	if err := os.Chown(s.temp, int(s.user.Uid), int(s.user.Gid)); err != nil {
		return errors.Join(err, os.Remove(s.temp))
	}
	return nil
}

func (s *Server) isDurable() bool { return s.dir != s.temp }

// SocketDir returns the directory with the server's socket, which clients use as the host.
func (s *Server) SocketDir() string { return s.temp }

// URL returns the URL of a database. The database postgres always exists.
func (s *Server) URL(database string) string {
	return "postgres://" + User + "@/" + database + "?host=" + s.temp
}

// connect connects to the database postgres, whatever PGPORT says.
func (s *Server) connect(ctx context.Context) (*pgx.Conn, error) {
	return pgx.Connect(ctx, s.URL("postgres")+"&port="+strconv.Itoa(Port))
}

// CreateDatabase creates an empty database unless it exists, and returns its URL.
func (s *Server) CreateDatabase(ctx context.Context, name string) (string, error) {
	conn, err := s.connect(ctx)
	if err != nil {
		return "", err
	}

	_, err = conn.Exec(ctx, "CREATE DATABASE "+pgx.Identifier{name}.Sanitize())
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == duplicateDatabase {
		err = nil
	}
	return s.URL(name), errors.Join(err, conn.Close(ctx))
}

// Start starts a stopped server, and returns when it answers.
func (s *Server) Start(ctx context.Context) error {
	lock, err := s.lock(ctx)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := s.removeStalePIDFile(); err != nil {
		return err
	}

	log, err := os.OpenFile(filepath.Join(s.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_RDWR|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	logStart, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}

	cmd := s.lockedCommand(lock, "postgres", "data", "-k", s.sockets, "-c", "listen_addresses=", "-c", lockMarker,
		"-c", "fsync="+strconv.FormatBool(s.isDurable()), "-c", "max_connections=200")
	cmd.Stdout, cmd.Stderr = log, log
	if s.process, err = startProcess(cmd, s.temp); err != nil {
		return s.explain(err)
	}

	if err := s.waitReady(ctx); err != nil {
		output, _ := io.ReadAll(io.NewSectionReader(log, logStart, 1<<16))
		return errors.Join(fmt.Errorf("%w\n%s", err, output), s.Stop())
	}
	return nil
}

// waitReady waits until the server accepts connections.
func (s *Server) waitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		conn, err := s.connect(ctx)
		if err == nil {
			return conn.Close(ctx)
		}
		if s.process.hasExited() {
			return errors.New("PostgreSQL exited during startup")
		}
		if !retry.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("PostgreSQL is not responding: %w", err)
		}
	}
}

// Command returns a command that runs one of PostgreSQL's programs in the server's temporary directory.
func (s *Server) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(context.Background(), find(name), args...) //nolint:gosec // as installed
	cmd.Dir = s.temp
	cmd.Env = []string{"HOME=" + s.temp, "PATH=" + os.Getenv("PATH"), "LC_ALL=C"}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Setpgid:    true, // Ctrl-C in the terminal does not end it
		Credential: s.user,
	}
	return cmd
}

// AddUnnamedSocket restarts the server with a second socket, and returns the directory that has it. The address that a
// client sees for that socket, and quotes in its errors, is the same for every server. It needs Linux.
func (s *Server) AddUnnamedSocket(ctx context.Context) (dir string, err error) {
	if err := s.Stop(); err != nil {
		return "", err
	}
	s.sockets += ",/proc/self/cwd" // the server runs in its data directory
	return filepath.Join(s.dir, "data"), s.Start(ctx)
}

// Stop ends the server at once, as a crash does. Its data remain.
func (s *Server) Stop() error {
	if s.process == nil {
		return nil
	}
	err := s.process.signal(syscall.SIGQUIT) // an "immediate" shutdown
	<-s.process.exited
	s.process = nil
	return err
}

// shutDown asks the server for a "fast" shutdown, after which it needs no recovery, and waits a while for its exit.
func (s *Server) shutDown() error {
	if err := s.process.signal(syscall.SIGINT); err != nil {
		return err
	}
	select {
	case <-s.process.exited:
	case <-time.After(stopTimeout):
	}
	return nil
}

// Remove ends the server, and removes its temporary directory. Only a durable server's data remain.
func (s *Server) Remove() error {
	var err error
	if s.isDurable() && s.process != nil {
		err = s.shutDown()
	}
	return errors.Join(err, s.Stop(), os.RemoveAll(s.temp))
}
