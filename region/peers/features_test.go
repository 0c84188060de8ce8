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

func (l versionLinks) Unreachable(context.Context) map[string]error {
	errs := make(map[string]error)
	for _, name := range l.Names() {
		if l.versions[name] == 0 {
			errs[name] = errors.New("no node is responding")
		}
	}
	return errs
}

func TestCheckAsksTheShardAndTheRegionsInAFeaturesScope(t *testing.T) {
	t.Parallel()
	const old, latest, silent = state.MinVersion, state.Version, 0
	oldShard := regiontest.Open(t, 1, func() uint32 { return old })[0]
	newShard := regiontest.Open(t, 1, nil)[0]
	here := feature.New("drafts", latest, feature.ThisRegion)
	everywhere := feature.New("polls", latest, feature.AllRegions)

	for name, test := range map[string]struct {
		feature   feature.Feature
		shards    shard.Set // the first would use the feature
		cc        uint32
		missingIn string
	}{
		"this region: its shard is behind":      {here, shard.Set{oldShard, newShard}, latest, "aa"},
		"this region: only others are behind":   {here, shard.Set{newShard, oldShard}, old, ""},
		"all regions: its shard is behind":      {everywhere, shard.Set{oldShard, newShard}, old, "aa"},
		"all regions: another shard is behind":  {everywhere, shard.Set{newShard, oldShard}, latest, ""},
		"all regions: another region is behind": {everywhere, shard.Set{newShard}, old, "cc"},
		"all regions: another region is silent": {everywhere, shard.Set{newShard}, silent, ""},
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

func TestFeatureOfThePreviousReleaseNeedsNoQuery(t *testing.T) {
	p := New("aa", nil, struct{ Links }{}) // any call of Links or of the shard panics
	require.NoError(t, p.Check(t.Context(), shard.Shard{}, feature.New("rooms", state.MinVersion, feature.AllRegions)))
}

func TestCheckReachableNamesEveryRegionThatIsNot(t *testing.T) {
	t.Parallel()
	shards := regiontest.Open(t, 1, nil)
	const (
		bb = "every region must be reachable, but bb isn't: no node is responding"
		cc = "every region must be reachable, but cc isn't: no node is responding"
	)

	p := New("aa", shards, versionLinks{})
	require.EqualError(t, p.CheckReachable(t.Context()), bb+"; "+cc)

	p = New("aa", shards, versionLinks{versions: map[string]uint32{"bb": state.MinVersion, "cc": state.Version}})
	require.NoError(t, p.CheckReachable(t.Context()))
}
