package worldtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestMessageCrossesAHealedCut(t *testing.T) {
	Run(t, Config{Delay: 40 * time.Millisecond}, func(t *testing.T, w *World) {
		ann, ben := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben")
		w.WaitLinked()
		room := ann.CreateRoom("tea", ben)
		w.Isolate("aa")
		ann.Say(room, "hello")
		time.Sleep(time.Minute) // virtual time
		require.Empty(t, ben.Messages(room))
		w.Heal()
		require.Equal(t, event.KindMessage, ben.WaitFor(room, "hello").Kind)
	})
}

func TestThreeVotersSurviveCrashesAndARecovery(t *testing.T) {
	Run(t, Config{Regions: []string{"aa", "bb"}, Voters: 3}, func(t *testing.T, w *World) {
		aa := w.Region("aa")
		ann, ben := aa.SignIn("ann"), w.Region("bb").SignIn("ben")
		w.WaitLinked()
		room := ann.CreateRoom("tea", ben)
		backup := aa.Backup()
		var said []string
		for _, n := range aa.Nodes {
			n.Crash()
			said = append(said, "without "+n.Name)
			ann.Say(room, "without "+n.Name)
			n.Start()
		}
		ben.WaitFor(room, said[2])

		aa.Destroy()
		aa.Recover(backup)
		w.WaitLinked()
		require.Equal(t, said, aa.SignIn("ann").Messages(room))
	})
}
