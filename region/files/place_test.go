package files

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/residency"
)

// A deletion writes to the bucket if it must hold the file, or tell a holder again.
func TestBucketOutsideTheZoneStillRemovesDeletedFiles(t *testing.T) {
	w := newWorld(t)
	home, room := w.sites[us], w.room(us, eu)
	file := home.upload([]byte("hello"))
	message := room.send(file)
	w.work()

	w.pinnedRoom("west", us)
	home.cfg.Place = func() residency.Place { return residency.Place{Zone: ap, Regions: []string{ap}} }
	home.cfg.Bucket = placedBucket{home.cfg.Bucket, home.Files}
	require.True(t, home.isOutside(t.Context()))

	w.setDown(eu, true)
	room.delete(message, us)
	w.work()
	w.requireKept(file, us)

	home.cfg.Now = func() time.Time { return time.Now().Add(testPurgeWithin / 2) }
	w.work()
	w.requireGone(file)
}
