package store

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

func TestCockroachDBMustKeepReplicasInsideAZone(t *testing.T) {
	t.Parallel()
	const (
		escapes = "CockroachDB may store replicas of rows from zone eu (eu-central, eu-north, eu-west) in us-east. "
		enable  = "SET enable_super_regions = on; "
		add     = `ALTER DATABASE "parley" ADD SUPER REGION "eu" VALUES "eu-central", "eu-west";`
	)
	for name, c := range map[string]struct {
		placement
		want string
	}{
		"the default placement":          {want: escapes + "Have an administrator run: " + enable + add},
		"a matching super region":        {placement: placement{superRegions: map[string][]string{"europe": {"eu-central", "eu-west"}}}},
		"a super region for each region": {placement: placement{superRegions: map[string][]string{"a": {"eu-central"}, "b": {"eu-west"}}}},
		"a restricted placement":         {placement: placement{isRestricted: true}},
		"a super region that lacks a region": {
			placement{superRegions: map[string][]string{"eu": {"eu-west"}}},
			escapes + "Have an administrator run: " + enable + `ALTER DATABASE "parley" DROP SUPER REGION "eu"; ` + add,
		},
		"a larger super region": {
			placement{superRegions: map[string][]string{"atlantic": {"eu-central", "eu-west", "us-east"}}},
			escapes + "Have an administrator run: " + enable + `ALTER DATABASE "parley" DROP SUPER REGION "atlantic"; ` + add,
		},
		"too few regions to survive one": {
			placement{survivesRegion: true},
			escapes + "With SURVIVE REGION FAILURE, a super region needs 3 regions. Add regions to the zone, or have an administrator run: " +
				`ALTER DATABASE "parley" SURVIVE ZONE FAILURE; ` + enable + add,
		},
	} {
		c.version = "CockroachDB CCL v26.2.0"
		c.database, c.regions = "parley", []string{"eu-central", "eu-west", "us-east"}
		got := c.replicaWarnings([]Zone{{"eu", []string{"eu-central", "eu-north", "eu-west"}}, {"asia", []string{"ap-south"}}})
		if c.want == "" {
			require.Empty(t, got, name)
		} else {
			require.Equal(t, []string{c.want}, got, name)
		}
	}
}

func TestKnownDefectsOfCockroachDBAreReported(t *testing.T) {
	t.Parallel()
	const (
		old       = "CockroachDB before v26.2 may store replicas of rows from zone eu (eu-west) outside"
		secondary = `region us-east. Have an administrator run: ALTER DATABASE "parley" DROP SECONDARY REGION;`
	)
	for _, c := range []struct {
		placement
		want []string
	}{
		{placement{version: "v26.2.0"}, nil},
		{placement{version: "v26.10.1"}, nil},
		{placement{version: "v27.1.0-beta.1"}, nil},
		{placement{version: "v26.1.5"}, []string{old}},
		{placement{version: "v25.4.11"}, []string{old}},
		{placement{version: "unknown"}, []string{old}},
		{placement{version: "v25.4.11", isRestricted: true}, nil},
		{placement{version: "v26.2.0", secondaryRegion: "eu-west"}, nil},
		{placement{version: "v26.2.0", secondaryRegion: "us-east"}, []string{secondary}},
		{placement{version: "v26.1.5", secondaryRegion: "us-east"}, []string{old, secondary}},
	} {
		c.version = "CockroachDB CCL " + c.version + " (x86_64-pc-linux-gnu, built 2026/05/01 12:00:00, go1.25.5)"
		c.database, c.regions = "parley", []string{"eu-west", "us-east"}
		c.superRegions = map[string][]string{"eu": {"eu-west"}}
		// Only the first zone has regions of the database both inside and outside.
		got := c.replicaWarnings([]Zone{{"eu", []string{"eu-west"}}, {"all", c.regions}, {"ap", []string{"ap-south"}}})
		require.Len(t, got, len(c.want), "%+v", c.placement)
		for i, want := range c.want {
			require.Contains(t, got[i], want)
		}
	}
}

// A room that only the database has comes back with its zone, and the database's placement is checked against that zone.
func TestDatabaseKeepsTheZoneOfARoom(t *testing.T) { storetest.Each(t, testZoneIsKept) }

func testZoneIsKept(t *testing.T, url string) {
	near, far := migrate(t, url)
	eu := newTestRegion(t, far, url)
	eu.cfg.Place = func() residency.Place { return residency.Place{Regions: []string{far}} }
	backup := filepath.Join(t.TempDir(), "backup")
	eu.save(backup)
	st := eu.open()
	regions := slices.Sorted(slices.Values([]string{"another", far}))
	room, zone := event.PinnedRoom("ann", "", "eu"), &logpb.Zone{Name: "eu", Regions: regions}
	eu.do(room, &logpb.Command{CreatePinnedRoom: &logpb.ConversationChange{
		Conv: room[:], By: "ann", Kind: event.ConvRoom, Name: "payroll", Zone: zone, Members: []*logpb.Member{{User: "ann", Home: far}},
	}})
	id := eu.say(room, "ann", "salaries")
	eu.do(room, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "ann", Upto: []*logpb.Pos{{Origin: id.Origin, Seq: id.Seq}}}})
	eu.written(st)
	require.NoError(t, st.Close())
	want := eu.eventTexts(room)

	eu.restore(backup)
	st = eu.open()
	defer func() { require.NoError(t, st.Close()) }()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		zones, err := eu.Zones.Stored(t.Context())
		require.NoError(c, err)
		require.Len(c, zones, 1)
		require.Equal(c, zone.GetRegions(), zones[0].GetRegions())
	}, time.Minute, 10*time.Millisecond)
	eu.written(st)
	require.Equal(t, want, eu.eventTexts(room))

	warnings, err := CheckPlacement(t.Context(), url, []Zone{{"us", []string{near}}})
	require.NoError(t, err)
	require.Contains(t, warnings[len(warnings)-1], "zone "+Zone{"eu", regions}.String())
}
