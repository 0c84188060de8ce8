package state

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestEverySettingIsDeclaredInFull(t *testing.T) {
	texts := []string{"", logpb.SettingHidden, event.SettingBanned, event.SettingUnbanned}
	rights := []logpb.Right{
		logpb.Right_MEMBERSHIP, logpb.Right_OWNERSHIP, logpb.Right_NO_BAN_BY_OWNER, logpb.Right_NO_BAN_BY_ADMINISTRATOR,
		logpb.Right_ACTIVE_ACCOUNT, logpb.Right_ADMINISTRATOR_ROLE,
	}
	for _, s := range append(slices.Clone(roomSettings), roomDeletion) {
		for _, text := range []string{s.on, s.off} {
			require.NotContains(t, texts, text, "%v: want two texts of its own", s)
			texts = append(texts, text)
		}
		require.NotContains(t, rights, s.right, "%v: want a right of its own", s)
		rights = append(rights, s.right)
		require.True(t, s.has(s.grant), "%v: want one of its texts as the grant", s)
		require.True(t, versionRooms <= s.since && s.since <= Version, "%v: want an entry version", s)
	}
}

// The values of a setting that only tests have.
const frozen, thawed = "test-frozen", "test-thawed"

// withTestSetting runs f as a binary that has the test setting from a version on. No entry can be later than Version,
// so a region that has finalized its upgrade runs with Version, and one that hasn't with Version+1.
func withTestSetting(since uint32, f func()) {
	declared := roomSettings
	defer func() { roomSettings = declared }()
	setting := roomSetting{on: frozen, off: thawed, right: 1000, grant: thawed, since: since}
	roomSettings = append(slices.Clone(declared), setting)
	f()
}

// requireSameWithoutTestSetting applies the region's log as a binary that lacks the test setting.
func (s *testRegion) requireSameWithoutTestSetting() {
	old := &testRegion{w: s.w, region: s.region, log: s.log, fs: vfs.NewCrashableMem()}
	old.open("state")
	_, _, err := old.Apply(old.entries(1))
	require.NoError(s.w.t, err)
	require.Equal(s.w.t, old.dump(), s.dump())
	require.NoError(s.w.t, old.Close())
}

func TestCommandsWithALaterSettingAreRefusedAsByAnOlderBinary(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0", "b0")
	create := membership(event.KeyedRoom("a0", "new"), "a0", "a0")
	create.Settings = []string{frozen}
	pinned := membership(sharedPinnedRoom, "a0", "a0")
	pinned.Zone, pinned.Settings = zones[pinnedRooms[0]], create.GetSettings()
	withTestSetting(Version+1, func() {
		for i, cmd := range []*logpb.Command{
			configure(room, "a0", frozen),
			configure(room, "a0", event.SettingArchived, thawed),
			configure(room, "a0", slices.Repeat([]string{frozen}, len(roomSettings))...),
			administer(room, frozen),
			{CreateConversation: create},
			{CreatePinnedRoom: pinned},
		} {
			require.False(t, Supports(Version, cmd), "a leader refuses command %d as unsupported", i)
			require.True(t, Supports(Version+1, cmd), i)
			cmd.RequestId = []byte{byte(i)}                    // the state stores the refusal
			require.Equal(t, coded.BadRequest, aa.try(cmd), i) // an older leader proposes it
		}
	})
	aa.requireSameWithoutTestSetting()
}

func TestImportSkipsALaterSetting(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0")
	withTestSetting(Version+1, func() {
		tx := newTxn(aa.State)
		defer func() { require.NoError(t, tx.close()) }()
		tx.version = Version
		c, err := tx.loadConversation(room)
		require.NoError(t, err)
		require.NoError(t, tx.importSettings(c, frozen))
		require.Empty(t, tx.rows)
	})
}

func TestLaterSettingFromAnotherRegionAppliesOnlyAfterTheUpgrade(t *testing.T) {
	for _, path := range []string{"event", "new replica", "reconciliation"} {
		t.Run(path, func(t *testing.T) {
			aa, bb, _ := newRoomRegions(t)
			room := aa.room("a0")
			if path != "new replica" {
				aa.add(room, "a0", "b0")
				aa.w.replicateAll(true)
			}
			withTestSetting(Version, func() {
				aa.do(configure(room, "a0", frozen))
				aa.add(room, "a0", "b1")
			})
			if path == "reconciliation" {
				bb.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "bb.2", Shards: 1}})
				bb.origin = "bb.2"
			}
			withTestSetting(Version+1, func() {
				for bb.pull(aa, 1_000, true) {
				}
			})
			require.Contains(t, bb.names(room), "b1")
			require.False(t, bb.settingsOf(room).Has(frozen))
			bb.requireSameWithoutTestSetting()

			withTestSetting(Version, func() {
				bb.meta.Version = Version - 1 // so that the next entry is an upgrade
				bb.do(&logpb.Command{Upgrade: true})
				aa.w.replicateAll(true)
			})
			for _, s := range []*testRegion{aa, bb} {
				require.True(t, s.settingsOf(room).Has(frozen), s.region)
			}
		})
	}
}

func TestDeclaredSettingIsDecidedAndUndone(t *testing.T) {
	withTestSetting(Version, func() {
		inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
			contested, usurped := aa.publicRoom("tea", "a0", "b0", "c0"), aa.publicRoom("cake", "a0", "b0", "c0")
			aa.do(role(contested, "a0", event.RoleOwner, "b0"))
			aa.do(role(usurped, "a0", event.RoleOwner, "b0"))
			aa.do(configure(contested, "a0", frozen))
			aa.w.replicateAll(true)
			aa.do(configure(contested, "a0", frozen))
			aa.remove(usurped, "a0", "b0")
			aa.w.tick() // the later stamps would win
			bb.do(configure(contested, "b0", thawed))
			bb.do(configure(usurped, "b0", frozen))
			return func(s *testRegion) {
				require.True(t, s.settingsOf(contested).Has(frozen), "the restriction wins in %s", s.region)
				require.False(t, s.settingsOf(usurped).Has(frozen), "the void change is undone in %s", s.region)
			}
		})
	})
}
