package scenarios

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/slackimport"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
)

// With RECORD=1, the TestRecord tests write the files in testdata. Each checks that its data needs the conversion that
// it is recorded for.

// recorder is a world whose data becomes a recording.
type recorder struct {
	*world

	recordedNames

	dir string // the content of the zip file
}

// atVersion keeps all regions of a world at an entry version.
func atVersion(version uint32, cfg worldtest.Config) worldtest.Config {
	cfg.EntryVersions = map[string]uint32{"aa": version, "bb": version, "cc": version}
	return cfg
}

// record runs a world, crashes the regions that still run, and saves their data.
func record(t *testing.T, name string, cfg worldtest.Config, fill func(*testing.T, *recorder)) {
	if os.Getenv("RECORD") == "" {
		t.Skip("needs RECORD=1")
	}

	run(t, cfg, func(t *testing.T, w *world) {
		r := &recorder{world: w, dir: t.TempDir()}
		r.Rooms, r.Messages, r.Tokens = map[string]event.Conv{}, map[string]event.ID{}, map[string]string{}
		fill(t, r)
		w.WaitLinked()

		for _, s := range w.running() {
			s.stop()
			r.addFolder(s.Name(), s.nodes.Dir())
		}
		if cfg.Database != "" {
			r.addDump(cfg.Database)
		}
		names, err := json.Marshal(r.recordedNames)
		require.NoError(t, err)
		r.addFile("names.json", names)
		r.save(name)
	})
}

func (r *recorder) addFolder(name, dir string) {
	require.NoError(r.t, os.CopyFS(filepath.Join(r.dir, name), os.DirFS(dir)))
}

func (r *recorder) addFile(name string, content []byte) {
	require.NoError(r.t, os.WriteFile(filepath.Join(r.dir, name), content, 0o600))
}

func (r *recorder) addDump(url string) {
	dump, err := storetest.Shared(r.t).Command("pg_dump", "--inserts", "--no-owner", url).Output()
	require.NoError(r.t, err)
	r.addFile("parley.sql", regexp.MustCompile(`(?m)^\\.*`).ReplaceAll(dump, nil)) // commands of psql
}

func (r *recorder) save(name string) {
	var file bytes.Buffer
	zipped := zip.NewWriter(&file)
	require.NoError(r.t, zipped.SetComment(time.Now().UTC().Format(time.RFC3339Nano)))
	require.NoError(r.t, zipped.AddFS(os.DirFS(r.dir)))
	require.NoError(r.t, zipped.Close())
	require.NoError(r.t, os.WriteFile(withRecording(name, worldtest.Config{}).Recording, file.Bytes(), 0o600))
}

func TestRecordPinnedRoom(t *testing.T) {
	cfg := zoneHeldBy("aa", "bb")
	cfg.Regions, cfg.EntryVersions = twoRegions.Regions, map[string]uint32{"bb": 3}
	record(t, "v3-pinned-room", cfg, func(_ *testing.T, r *recorder) {
		pinned := r.pin("ann", "ben")
		r.bb.requireNoTrace(pinned)
		r.Rooms["pinned"] = pinned.id
	})
}

func TestRecordLeave(t *testing.T) {
	record(t, "v4-leave", atVersion(4, withStandby), func(_ *testing.T, r *recorder) {
		r.aa.remove(r.open(azalea, "amy"), azalea, azalea)
	})
}

func TestRecordPassword(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, Database: storetest.ForVirtualTime(t).Database(t)}
	record(t, "v4-password", atVersion(4, cfg), func(_ *testing.T, r *recorder) {
		r.addFolder("backup", r.aa.changePasswordAfterBackup())
	})
}

func TestRecordImportedGroups(t *testing.T) {
	record(t, "v5-imported-groups", atVersion(5, twoRegions), func(t *testing.T, r *recorder) {
		require.Equal(t, 3, r.aa.mustImport(slackimport.Options{Archive: groupsExport(t, 3, 4)}).Imported.Messages)
	})
}

func TestRecordRoom(t *testing.T) {
	cfg := twoRegions
	cfg.Shards = 1
	record(t, "v5-room", atVersion(5, cfg), func(_ *testing.T, r *recorder) {
		r.Rooms["tea"] = r.open("ann", "ben").id
	})
}

func TestRecordMarks(t *testing.T) {
	cfg := twoRegions
	cfg.EntryVersions = map[string]uint32{"bb": 7}
	record(t, "v7-marks", cfg, func(t *testing.T, r *recorder) {
		ticket := newReadRoom(t, r.world)
		require.NotEqual(t, []wire.MemberMark{{From: "ben", Upto: ticket.read}}, ticket.marksFor(r.bb.nodes.SignIn("eva")))
		r.Rooms["ticket"], r.Messages["help"] = ticket.id, event.ID(ticket.read[0])
	})
}

// recordLateReplica records a lateReplica whose earlier events are only in bb's partition, and not in its log.
func recordLateReplica(t *testing.T, name string, change func(*testing.T, *lateReplica)) {
	cfg := lateReplicaConfig(t, worldtest.Config{})
	record(t, name, atVersion(7, cfg), func(t *testing.T, r *recorder) {
		late := newLateReplica(r.world, cfg.Database)
		require.NotEmpty(t, r.bb.view(late.room).HistoryStart)
		change(t, late)
		r.WaitLinked()
		late.waitForRows("by ann", "by amy", "typo")
		r.Rooms["tea"], r.Messages["typo"] = late.room, late.typo
	})
}

func TestRecordLateReplica(t *testing.T) {
	recordLateReplica(t, "v7-late-replica", func(*testing.T, *lateReplica) {})
}

func TestRecordFormerReplica(t *testing.T) {
	recordLateReplica(t, "v7-former-replica", func(t *testing.T, r *lateReplica) {
		require.NoError(t, r.ben.Remove(t.Context(), r.room, "ben"))
		r.WaitLinked()
		r.amy.Say(r.room, "without ben")
		_, err := r.amy.Send(t.Context(), wire.Send{Conv: r.room, Kind: event.KindDelete, Ref: r.typo})
		require.NoError(t, err)
		r.erase("ann", false)
	})
}

func TestRecordLastCopy(t *testing.T) {
	recordLateReplica(t, "v7-last-copy", func(t *testing.T, r *lateReplica) {
		r.aa.Destroy()
		r.bb.Configure = func(c *config.Config) { c.Store.URL = "" } // a released removal doesn't ask the database
		r.bb.Restart()
		r.remove(r.bb, admin.RemovalRequest{Lost: true})
		r.bb.Configure = nil
		r.bb.Restart()
		r.erase("ann", false)
		r.erase("amy", true)
		require.Empty(t, r.bb.SignIn("ben").Messages(r.room))
	})
}

func TestRecordPartialReplicas(t *testing.T) {
	record(t, "v8-partial-replicas", atVersion(8, twoRegions), func(t *testing.T, r *recorder) {
		current, former := r.open("ann"), r.open("ann")
		for _, tea := range []*room{current, former} {
			r.writeOld(tea, "ann", 2, 0)
			r.add(tea, "ann", "ben")
		}
		r.bb.remove(former, "ben", "ben")
		time.Sleep(15 * time.Second) // virtual time
		require.Empty(t, r.bb.localTexts(current))
		require.True(t, r.bb.view(former.id).HasEvents())
		r.Rooms["current"], r.Rooms["former"] = current.id, former.id
	})
}

func TestRecordUnlinkedRegion(t *testing.T) {
	record(t, "v8-unlinked-region", atVersion(8, worldtest.Config{}), func(_ *testing.T, r *recorder) {
		aa, bb, cc := r.aa, r.bb, r.cc
		tea := r.open("ann")
		r.Messages["lost tea"] = aa.say(tea, "ann", "lost tea")
		r.add(tea, "ann", "cid")
		r.Messages["early tea"] = aa.say(tea, "ann", "early tea")
		r.Messages["a reply"] = aa.send(tea, "ann", wire.Send{Text: "a reply", Ref: r.Messages["early tea"]}).ID
		r.add(tea, "ann", "ben")
		bb.say(tea, "ben", "local tea")
		cc.waitFor(tea)
		r.Rooms["tea"], r.Rooms["late"] = tea.id, r.joinLate("abe", "ben").id

		aa.destroy()
		r.unlink(aa, bb, cc)
		r.waitForStanding("aa", peers.Removed)
	})
}

func TestRecordPeople(t *testing.T) {
	record(t, "v9-people", atVersion(9, withFourShards), func(t *testing.T, r *recorder) {
		customer, ann := r.aa.nodes.SignIn("customer"), r.aa.user("ann")
		for _, name := range []string{"19", "ci"} {
			r.Tokens["customer:"+name] = r.aa.createBot("customer", name)
		}
		_, err := r.aa.Homes.SignIn(r.ctx, "ann:failed", "aa") // all that remains of a bot whose creation has failed
		require.NoError(t, err)
		service, err := auth.Issue(r.ServiceKey, "customer:18", "aa", time.Now().Add(time.Hour))
		require.NoError(t, err)
		require.True(t, r.aa.accepts(service), "the app registers a person who never connects")

		r.Rooms["tea"] = ann.CreateRoom("tea", customer)
		for _, u := range []*worldtest.User{r.bb.nodes.SignIn("customer:17"), r.aa.nodes.SignIn("customer:19")} {
			u.Close()
		}
		require.NoError(t, ann.Add(r.ctx, r.Rooms["tea"], "customer:17", "customer:18", "customer:19", "customer:ci"))
		time.Sleep(time.Minute) // virtual time, in which the nodes store who has connected
		require.True(t, r.aa.accepts(r.Tokens["customer:19"]))
	})
}

func TestRecordUnclaimedDatabase(t *testing.T) {
	cfg := installationConfig(t, storetest.ForVirtualTime(t), worldtest.Config{})
	record(t, "v9-unclaimed-database", atVersion(9, cfg), func(_ *testing.T, r *recorder) {
		x := &installation{world: r.world}
		x.fill()
		r.Rooms["tea"] = x.room
		r.addFolder("backup", r.aa.nodes.Backup())

		r.aa.stop()
		r.addFolder("aa", r.aa.nodes.Dir())
		x.query(cfg.Database, `DROP TABLE "claims_aa"`) // which no release of version 9 wrote
	})
}
