package processtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	firstNode  = "us-east-1"
	serveFirst = "./parley serve --config trial/us-east-1/parley.yaml"
	// payment is the message that gets damaged.
	payment = "pay 100 dollars"
)

// damageRunbook is the trial region with a room in shard 0, in the middle of whose messages is payment.
type damageRunbook struct {
	*runbook
	room event.Conv
	said []string
}

func newDamageRunbook(b *runbook) *damageRunbook {
	status, err := adminAt(fmt.Sprint("http://127.0.0.1:", b.port+1000)).Status(b.t.Context())
	require.NoError(b.t, err)
	key := 0
	for event.KeyedRoom("ann", strconv.Itoa(key)).Shard(len(status.Shards)) != 0 {
		key++
	}
	room, err := b.connect("ann").Create(b.t.Context(), wire.Create{Kind: event.ConvRoom, Key: strconv.Itoa(key)})
	require.NoError(b.t, err)

	d := &damageRunbook{runbook: b, room: room.ID}
	var texts []string
	for i := range 15 {
		texts = append(texts, fmt.Sprintf("%03000d", i)) // fills a block of a table
	}
	texts[7] = payment
	d.say(texts...)
	return d
}

// startOnlyVoter is newDamageRunbook for a region of one node.
func startOnlyVoter(t *testing.T) *damageRunbook {
	b := openRunbook(t)
	b.serve(fmt.Sprintf("./parley init --out trial us-east=127.0.0.1:%d\n%s", b.port, serveFirst))
	return newDamageRunbook(b)
}

func (d *damageRunbook) say(texts ...string) {
	ann := d.connect("ann")
	defer ann.Close()
	for _, text := range texts {
		ann.say(d.room, text)
	}
	d.said = append(d.said, texts...)
}

func (d *damageRunbook) history() (texts []string, err error) {
	ann := d.connect("ann")
	defer ann.Close()
	page, err := ann.Client.History(d.t.Context(), wire.History{Conv: d.room, Limit: 100})
	if err != nil {
		return nil, err
	}
	for _, e := range page.Events {
		if e.Kind == event.KindMessage && e.Text != "" {
			texts = append(texts, e.Text)
		}
	}
	return texts, nil
}

// expect waits until the history can be read, and compares it.
func (d *damageRunbook) expect(texts []string) {
	d.t.Helper()
	until(d.t, func() string {
		found, err := d.history()
		if err != nil {
			return err.Error()
		}
		require.Equal(d.t, texts, found)
		return ""
	})
}

func (d *damageRunbook) path(name string) string {
	return filepath.Join(d.dir, "trial", firstNode, "data", "shard-0", name)
}

// restartWithDamagedTable damages payment in the first node's state, and returns the name of the table.
func (d *damageRunbook) restartWithDamagedTable() string {
	d.stop(os.Interrupt, firstNode)
	name := damagetest.FlipBit.InTable(d.t, d.path("state/*.sst"), payment)
	d.launch(serveFirst)
	return filepath.Base(name)
}

// ask runs a command against the first node.
func (d *damageRunbook) ask(args ...string) result {
	return parley(d.t, append(args, "--admin", fmt.Sprint("http://127.0.0.1:", d.port+1000))...)
}

// failToStart returns the error with which the first node exits.
func (d *damageRunbook) failToStart() string {
	d.t.Helper()
	done := parley(d.t, "serve", "--config", filepath.Join(d.dir, "trial", firstNode, "parley.yaml"))
	require.Equal(d.t, exitFailed, done.Code, done.Errors)
	return done.Errors
}

func TestRunbookReplacesADamagedVoter(t *testing.T) {
	t.Parallel()
	b := openRunbook(t)
	b.run("init-region")
	b.run("start-region")
	d := newDamageRunbook(b)
	until(t, func() string { // as the leader, it has applied all messages
		s, _ := adminAt(fmt.Sprint("http://127.0.0.1:", b.port+1000)).Status(t.Context())
		if len(s.Shards) == 0 || s.Shards[0].Leader != firstNode {
			return "another node leads shard 0"
		}
		return ""
	})
	d.expect(d.said)

	table := d.restartWithDamagedTable()
	until(t, func() string { // the node reads the table once it leads again
		d.expect(d.said)
		if log := d.logs[firstNode].String(); !strings.Contains(log, `msg="node stopped"`) {
			return log
		}
		return ""
	})
	require.EqualError(t, d.nodes[firstNode].Wait(), "exit status 1")
	require.Regexp(t, table+" is damaged.* move data_dir .* aside", d.failToStart())
	d.say("without the first node")
	status := parley(t, "status", "--admin", fmt.Sprint("http://127.0.0.2:", b.port+1000))
	require.Regexp(t, firstNode+" +has stopped because its commit log is damaged", status.Out)

	d.run("damaged-voter")
	until(t, func() string { return d.ask("status", "--gate").Failure() })
	d.stop(os.Kill, "us-east-2")
	d.say("with it")
	d.expect(d.said)
}

// The first voter is behind, and the others are damaged in different shards.
func TestRunbookRecoversFromDamagedVoters(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	b := openRunbook(t)
	b.run("init-region")
	b.run("start-region")
	d := newDamageRunbook(b)
	d.stop(os.Interrupt, firstNode)
	d.say("the first node lacks this", "and this")
	d.stop(os.Interrupt, "us-east-2", "us-east-3")
	damagetest.FlipBit.InTable(t, filepath.Join(d.dir, "trial/us-east-2/data/shard-0/state/*.sst"), payment)
	damagetest.Truncate.AtText(t, filepath.Join(d.dir, "trial/us-east-3/data/shard-1/raft/*.wal"), "")

	for _, step := range []string{
		"damaged-gather", "damaged-move-aside", "recover-voter", "recover-start-others", "recover-add-voters", "back-up",
	} {
		d.run(step)
	}
	d.stop(os.Kill, firstNode)
	d.expect(d.said)
}

func TestPlacementReplacesADamagedVoterThatKeepsRestarting(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Setenv("PARLEY_LOG_REPLACE_AFTER", "10s")
	all := []int{0, 1, 2, 3}
	r := diskRegion{newPlacedRegion(t, 4)}
	r.configure(build(t), all, placedReplicas)
	r.start(all...)
	r.awaitBalance(all...)
	r.stop(3)
	damagetest.Truncate.AtText(t, filepath.Join(r.dataDir(3), "shard-*", "raft", "wal-meta.db"), "")

	repeatDuring(t, func(ctx context.Context) {
		out, _ := run(t, build(t), "serve", "--config", r.config(3)).CombinedOutput()
		assert.Contains(t, string(out), "is damaged")
		retry.Sleep(ctx, 2*time.Second) // as systemd does
	}, func() {
		r.awaitBalance(0, 1, 2)
		r.awaitOutput(0, "status", "us-east-4 has stopped because its commit log is damaged")
	})

	r.erase(3)
	r.start(3)
	r.awaitBalance(all...)
	require.NotContains(t, parley(t, "status", "--admin", r.admin(0)).Out, "damaged")
}

func TestRunbookRepairsTheStateOfTheOnlyVoter(t *testing.T) {
	t.Parallel()
	d := startOnlyVoter(t)
	file, _ := d.connect("ann").sendFile(d.room, "an attachment")
	var err error
	d.said, err = d.history()
	require.NoError(t, err)
	backedUp := d.said
	d.run("back-up")

	table := d.restartWithDamagedTable()
	d.say("it still serves")
	require.Contains(t, d.ask("admin", "backup", "--out", filepath.Join(d.dir, "bad")).Failure(), table+" is damaged")
	require.Regexp(t, table+`\s+is\s+damaged`, d.ask("status").Out)
	_, err = d.history()
	require.Error(t, err)
	require.NotContains(t, err.Error(), table, "users learn nothing about the node's files")

	d.stop(os.Interrupt, firstNode)
	d.run("damaged-rebuild-state")
	d.expect(d.said)
	require.NotContains(t, d.ask("status").Out, "damaged")

	d.stop(os.Interrupt, firstNode)
	damagetest.Truncate.InTable(t, d.path("state/*.sst"), payment)
	require.Contains(t, d.failToStart(), "recover the region from a backup, and keep")
	d.run("damaged-keep-files")
	require.NoError(t, os.RemoveAll(filepath.Join(d.dir, "backups", "us-east", "us-east.files")))
	d.run("recover-from-backup")
	d.expect(backedUp)
	d.connect("ann").requireFile(d.room, file, "an attachment")

	d.stop(os.Interrupt, firstNode)
	d.output("rm -r trial/us-east-1/data.damaged")
	d.run("damaged-keep-files")
	d.serve(serveFirst)
	d.connect("ann").upload("notes.txt", "a new commit log uses the same file storage")
}

func TestRunbookReplacesTheRaftLogOfTheOnlyVoter(t *testing.T) {
	t.Parallel()
	d := startOnlyVoter(t)
	d.stop(os.Interrupt, firstNode)
	damagetest.FlipBit.AtText(t, d.path("raft/*.wal"), payment)
	d.serve(serveFirst)
	d.logs[firstNode].until(t, "lost nothing", 1)
	d.expect(d.said)

	d.say("kept", "damaged", "after the damage")
	d.kill()
	name := damagetest.FlipBit.AtText(t, d.path("raft/*.wal"), "damaged")
	require.Contains(t, d.failToStart(), name+" is damaged")
	d.output("rm -r trial/us-east-1/data/damaged-shard-*")
	d.run("damaged-raft-log")
	d.expect(d.said[:len(d.said)-2])
}

func TestManualBackupNamesADamagedAttachment(t *testing.T) {
	t.Parallel()
	d := startOnlyVoter(t)
	file, _ := d.connect("ann").sendFile(d.room, payment)
	damagetest.FlipBit.AtText(t, d.path("../files/files/"+file), payment)
	done := d.ask("admin", "backup", "--out", filepath.Join(d.dir, "backup"))
	require.Zero(t, done.Code, done.Errors)
	require.Contains(t, done.Errors, "file "+file+" is damaged")
}

func TestStartOnAReadOnlyDiskSaysSo(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	r := startDiskRegion(t, 0)
	r.stop(0)
	r.tool("mount", "-o", "remount,ro", r.dataDir(0))
	failure := parley(t, "serve", "--config", r.config(0)).Failure()
	require.Contains(t, failure, syscall.EROFS.Error())
	require.NotContains(t, failure, "in use")
}
