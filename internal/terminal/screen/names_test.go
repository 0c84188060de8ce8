package screen

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCommandsTakeNamesAsPeopleTypeThem(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room, dm)
		for command, want := range map[string][]string{
			`/add Bob, "Dan Lee" cem`: {"Bob", "Dan Lee", "cem"},
			"/remove ALICE Nobody":    {"alice", "Nobody"},
		} {
			p.write(command)
			p.keys("enter")
			require.Equal(t, want, p.named)
		}
		p.write("/block Bob")
		p.keys("enter")
		require.True(t, p.blocked[dm.ID])
	})
	require.Equal(t, "Sam", userAmong([]string{"sam", "Sam"}, "Sam"))
	require.Equal(t, "SAM", userAmong([]string{"sam", "Sam"}, "SAM"))
}

func TestTimeZoneIsANameOrAnOffset(t *testing.T) {
	for name, want := range map[string]string{"UTC": "UTC", "/usr/share/zoneinfo/UTC": "UTC", "Unknown": "+05:30"} {
		require.Equal(t, want, timeZoneOf(time.FixedZone(name, 330*60)))
	}
}
