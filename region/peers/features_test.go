package peers

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// versionLinks has the versions of the regions bb and cc. A region with version 0 has never answered.
type versionLinks struct {
	Links

	versions map[string]uint32
}

func (l versionLinks) Names() []string { return []string{"bb", "cc"} }

func (l versionLinks) Info(name string) Info { return Info{Version: l.versions[name]} }

func (l versionLinks) FeatureErrors(_ context.Context, f feature.Feature) map[string]error {
	errs := make(map[string]error)
	for _, name := range l.Names() {
		if l.versions[name] == 0 {
			errs[name] = errors.New("no node is responding")
		} else if l.Info(name).Lacks(f) {
			errs[name] = f.MissingIn(name)
		}
	}
	return errs
}

func TestCheckAsksTheShardsAndRegionsInAFeaturesScope(t *testing.T) {
	t.Parallel()
	const old, latest, silent = 3, state.Version, 0
	oldShard := regiontest.Open(t, 1, func() uint32 { return old })[0]
	newShard := regiontest.Open(t, 1, nil)[0]
	here, everywhere, confirmed := feature.SavedMessages, feature.Calls, feature.Import

	for name, test := range map[string]struct {
		feature   feature.Feature
		shards    shard.Set // the first would use the feature
		cc        uint32
		missingIn string
	}{
		"this region: its shard is behind":          {here, shard.Set{oldShard, newShard}, latest, "aa"},
		"this region: only others are behind":       {here, shard.Set{newShard, oldShard}, old, ""},
		"all regions: its shard is behind":          {everywhere, shard.Set{oldShard, newShard}, old, "aa"},
		"all regions: another shard is behind":      {everywhere, shard.Set{newShard, oldShard}, latest, ""},
		"all regions: another region is behind":     {everywhere, shard.Set{newShard}, old, "cc"},
		"all regions: another region is silent":     {everywhere, shard.Set{newShard}, silent, ""},
		"all regions: another has just the version": {everywhere, shard.Set{newShard}, state.VersionCalls, ""},
		"confirmed: another shard is behind":        {confirmed, shard.Set{newShard, oldShard}, latest, "aa"},
		"confirmed: another region is behind":       {confirmed, shard.Set{newShard}, old, "cc"},
		"confirmed: all are upgraded":               {confirmed, shard.Set{newShard}, latest, ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := New("aa", test.shards, versionLinks{versions: map[string]uint32{"bb": latest, "cc": test.cc}})
			var want error
			if test.missingIn != "" {
				want = &feature.Error{Feature: test.feature, Region: test.missingIn}
			}
			require.Equal(t, want, p.Check(t.Context(), test.shards[0], test.feature))

			has, err := p.Has(t.Context(), test.shards[0], test.feature)
			require.NoError(t, err)
			require.Equal(t, want == nil, has)
		})
	}
}

func TestConfirmedFeatureNamesEveryRegionThatBlocksIt(t *testing.T) {
	t.Parallel()
	shards := regiontest.Open(t, 1, nil)
	const silent = "cannot use imports until bb confirms that its upgrade is finalized: no node is responding"

	p := New("aa", shards, versionLinks{versions: map[string]uint32{"cc": state.Version}})
	has, err := p.Has(t.Context(), shards[0], feature.Import)
	require.False(t, has)
	require.EqualError(t, err, silent)

	p = New("aa", shards, versionLinks{versions: map[string]uint32{"cc": state.VersionImport - 1}})
	require.EqualError(t, p.Check(t.Context(), shards[0], feature.Import), silent+"; cannot use imports until the "+
		"upgrade of cc is finalized: upgrade that region, and run parley admin finalize-upgrade there")
}

// Each message of a participant passes this check.
func TestFeatureOfThisRegionNeverLooksAtTheOthers(t *testing.T) {
	p := New("aa", nil, struct{ Links }{}) // any call of Links panics
	var err error
	require.Zero(t, testing.AllocsPerRun(10, func() { err = p.CheckOthers(feature.Participants) }))
	require.NoError(t, err)
}
