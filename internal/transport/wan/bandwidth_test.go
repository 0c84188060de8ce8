package wan_test

import (
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/wan"
)

// transfer sends a number of bytes in the background. The channel receives how long they took to arrive.
func transfer(from, to net.Conn, size int) <-chan time.Duration {
	done := make(chan time.Duration, 1)
	go func() { _, _ = from.Write(make([]byte, size)) }() // an error shows in the time
	go func() { done <- took(func() { _, _ = io.CopyN(io.Discard, to, int64(size)) }) }()
	return done
}

func TestConnectionsShareTheBandwidthOfEachDirection(t *testing.T) {
	runVirtual(t, "false", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		require.NoError(t, w.SetBandwidth(us, eu, wan.Mbit))
		us1, eu1 := connect(t, w, us, eu, "127.0.0.1:7001")
		eu2, us2 := connect(t, w, eu, us, "127.0.0.1:7002")
		first, second, back := transfer(us1, eu1, 1e6), transfer(us2, eu2, 1e6), transfer(eu1, us1, 1e6)
		require.InDelta(t, 8, (<-back).Seconds(), 0.01)
		require.InDelta(t, 0.5, roundTrip(t, echo(t, w, us, eu)).Seconds(), 0.05, "the queue")
		require.InDelta(t, 16, (<-first).Seconds(), 0.6)
		require.InDelta(t, 16, (<-second).Seconds(), 0.6)
		require.Equal(t, 2_000_001, w.SentBytes(us, eu))

		require.NoError(t, w.Reset(us, eu))
		require.Zero(t, <-transfer(us1, eu1, 1e6))
	})
}

func TestTheBandwidthOfAFileOutlastsACut(t *testing.T) {
	file := write(t, "rtt_ms: { us-east: { eu-west: 0, ap-south: 0 }, eu-west: { ap-south: 0 } }\n"+
		"bandwidth_kbit: { eu-west: { us-east: 800 } }")
	runVirtual(t, file, wan.Config{}, func(t *testing.T, w *wan.WAN) {
		here, there := connect(t, w, us, eu, "127.0.0.1:7001")
		require.NoError(t, w.Cut(us, eu))
		done := transfer(here, there, 1e6)
		time.Sleep(time.Minute) // virtual time
		w.ResetAll()
		require.InDelta(t, 70, (<-done).Seconds(), 0.01)

		here, there = connect(t, w, us, asia, "127.0.0.1:7002")
		require.Zero(t, <-transfer(here, there, 1e6))
	})
}

func TestAnInvalidBandwidthIsExplained(t *testing.T) {
	for pairs, want := range map[string]string{
		"us-east: { eu-west: 1Mbit }": `bandwidth_kbit.us-east.eu-west: line 2: "1Mbit": want kbit/s from 16 to `,
		"us-east: { eu-west: 0 }":     `"0": want kbit/s from 16`,
		"us-east: { eu-west: NaN }":   `"NaN": want kbit/s from 16`,
		"us-east: { us-east: 100 }":   "bandwidth_kbit.us-east.us-east: want two different regions",
		"us-east: { eu-wset: 100 }":   `bandwidth_kbit: unknown region "eu-wset"`,
	} {
		file := write(t, "rtt_ms: { us-east: { eu-west: 1 } }\nbandwidth_kbit: { "+pairs+" }")
		_, err := wan.Load(file, []string{us, eu})
		require.ErrorContains(t, err, want)
	}
}

func TestADroppedPacketStallsItsConnection(t *testing.T) {
	runVirtual(t, "10ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		require.NoError(t, w.DropPacketsOver(us, eu, 1420))
		stalled, long := echo(t, w, us, eu), strings.Repeat("x", 1421)
		send(t, stalled, long)
		require.NoError(t, stalled.SetReadDeadline(time.Now().Add(time.Minute)))
		_, err := stalled.Read(make([]byte, 1))
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		require.Equal(t, 20*time.Millisecond, roundTrip(t, echo(t, w, us, eu)))

		w.ResetAll()
		require.NoError(t, stalled.SetReadDeadline(time.Time{}))
		receive(t, stalled, long)
	})
}

// gRPC retries a call without a pause for as long as a connection can be read but not written.
func TestReadsEndWhenWritesAreRefusedOnANarrowLink(t *testing.T) {
	runVirtual(t, "10ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		require.NoError(t, w.SetBandwidth(us, eu, 16*wan.Kbit))
		here, there := connect(t, w, us, eu, "127.0.0.1:7001")
		send(t, there, strings.Repeat("x", 100_000))
		require.NoError(t, there.Close())
		send(t, here, "x")
		require.Less(t, took(func() { _, _ = io.Copy(io.Discard, here) }), 2*time.Second)
		_, err := here.Write([]byte("x"))
		require.Error(t, err)
	})
}
