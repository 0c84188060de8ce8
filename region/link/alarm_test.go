package link

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestOneAlarmTellsOfARegionWhoseClockIsAhead(t *testing.T) {
	t.Parallel()
	var lines bytes.Buffer
	now := time.Unix(1_800_000_000, 0)
	r := &reader{peer: &peer{
		name: "eu-west", log: slog.New(slog.NewTextHandler(&lines, nil)), alarms: make(map[string]time.Time), now: func() time.Time { return now },
	}}
	come := func(region string, ahead time.Duration) {
		t.Helper()
		for i := range 100 {
			e := &event.Event{
				Conv: event.NewRoom(), Origin: region + ".1", Seq: 1, Stamp: event.Stamp{TS: now.Add(ahead).UnixMilli(), Epoch: uint16(i)},
				From: "ann", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "hello",
			}
			require.NoError(t, r.check([]*logpb.ReplicationItem{{Event: logpb.FromEvent(e)}}))
		}
	}
	alarms := func() int { return bytes.Count(lines.Bytes(), []byte("\n")) }
	come("eu-west", 59*time.Second)
	require.Zero(t, alarms())
	come("eu-west", time.Hour)
	require.Equal(t, 1, alarms(), lines.String())
	come("ap-south", time.Hour)
	come("eu-west", time.Hour)
	require.Equal(t, 2, alarms(), "the other region has one too")
	now = now.Add(alarmInterval)
	come("eu-west", time.Hour)
	require.Equal(t, 3, alarms(), "it is still ahead")
}
