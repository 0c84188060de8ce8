package homes

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
)

// infos has what each region last reported.
type infos map[string]peers.Info

// knownRegions is what a region knows of the others.
type knownRegions struct {
	peers.Links

	infos infos
}

func (k knownRegions) Names() []string { return slices.Sorted(maps.Keys(k.infos)) }

func (k knownRegions) Info(name string) peers.Info { return k.infos[name] }

// bb is the standby of aa. Only one of them notifies the users of aa, unless both run and nobody can tell them for
// long.
func TestOneRegionIsResponsibleForNotifications(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const never = 2 * time.Hour
		silent := func(silence time.Duration) peers.Info {
			return peers.Info{
				IsKnown: true, SilentSince: time.Now().Add(-silence), AnsweredAt: time.Now().Add(-silence),
			}
		}
		answers := func(reachable map[string][]string, failovers ...*logpb.Failover) peers.Info {
			return peers.Info{IsKnown: true, AnsweredAt: time.Now(), Reachable: reachable, Failovers: failovers}
		}
		takenOver, notTakenOver := &logpb.Failover{Region: "aa", Active: true}, &logpb.Failover{Region: "aa"}
		heldByOperator := &logpb.Failover{Region: "aa", Active: true, Held: true}
		reachesStandby := answers(map[string][]string{"bb": nil})
		reachesServingStandby := answers(map[string][]string{"bb": {"aa"}})
		for name, c := range map[string]struct {
			infos infos
			want  Responsibility
		}{
			"the standby answers": {
				infos{"bb": answers(nil, notTakenOver), "cc": silent(never)}, Responsible,
			},
			"the standby has taken over": {
				infos{"bb": answers(nil, takenOver), "cc": answers(nil)}, NotResponsible,
			},
			"another region knows that it has taken over": {
				infos{"bb": silent(never), "cc": reachesServingStandby}, MaybeResponsible,
			},
			"the standby may take over soon": {
				infos{"bb": silent(30 * time.Second), "cc": reachesStandby}, MaybeResponsible,
			},
			"the standby runs and does not take over": {
				infos{"bb": silent(2 * time.Minute), "cc": reachesStandby}, Responsible,
			},
			"the other regions may not miss the standby yet": {
				infos{"bb": silent(10 * time.Second), "cc": answers(nil)}, MaybeResponsible,
			},
			"the standby is lost": {
				infos{"bb": silent(30 * time.Second), "cc": answers(nil)}, Responsible,
			},
			"this region is cut off": {
				infos{"bb": silent(never), "cc": silent(never)}, MaybeResponsible,
			},
			"there are two regions":                 {infos{"bb": silent(5 * time.Minute)}, MaybeResponsible},
			"there are two regions, and a long cut": {infos{"bb": silent(never)}, Responsible},
		} {
			r := newFailovers("aa", nil, knownRegions{infos: c.infos})
			r.standby.Set("bb")
			require.Equal(t, c.want, r.Responsibility("aa"), name)
		}
		for name, c := range map[string]struct {
			decision *logpb.Failover
			infos    infos
			want     Responsibility
		}{
			"the region answers": {
				notTakenOver, infos{"aa": answers(nil), "cc": answers(nil)}, NotResponsible,
			},
			"the region is lost": {takenOver, infos{"aa": silent(never), "cc": answers(nil)}, Responsible},
			"the standby is cut off": {
				takenOver, infos{"aa": silent(never), "cc": silent(never)}, MaybeResponsible,
			},
			"an operator has decided": {
				heldByOperator, infos{"aa": silent(never), "cc": silent(never)}, Responsible,
			},
			"there is no third region here": {takenOver, infos{"aa": silent(never)}, Responsible},
		} {
			r := newFailovers("bb", nil, knownRegions{infos: c.infos})
			r.decisions.Store(&[]*logpb.Failover{c.decision})
			require.Equal(t, c.want, r.Responsibility("aa"), name)
		}
	})
}
