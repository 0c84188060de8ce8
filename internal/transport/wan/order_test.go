package wan_test

import (
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// A stream passes whole and in order while its delay changes and the network is cut and healed
// at any time.
func TestNothingIsLostOrReordered(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		buffer := rapid.IntRange(1, 2000).Draw(rt, "buffer")
		sizes := rapid.SliceOfN(rapid.IntRange(1, 300), 1, 30).Draw(rt, "sizes")
		steps := rapid.SliceOfN(rapid.IntRange(-2, 100), 0, 30).Draw(rt, "steps") // a cut, a reset, or a delay in ms
		back := rapid.Bool().Draw(rt, "back")
		clocktest.Bubble(t, func(t *testing.T) {
			w := wan.New(transporttest.NewMemory(), load(t, "10ms"), wan.Config{BufferBytes: buffer})
			from, to := connect(t, w, us, eu, "127.0.0.1:7000")
			if back {
				from, to = to, from
			}
			var sent []byte
			for i, size := range sizes {
				for range size {
					sent = append(sent, byte(i+len(sent)))
				}
			}
			var others sync.WaitGroup
			others.Go(func() {
				rest := sent
				for _, size := range sizes {
					_, _ = from.Write(rest[:size]) // what does not arrive is noticed below
					rest = rest[size:]
					time.Sleep(time.Millisecond) // virtual time
				}
				_ = from.Close()
			})
			others.Go(func() {
				for _, step := range steps {
					time.Sleep(7 * time.Millisecond) // virtual time
					switch step {
					case -2:
						_ = w.Cut(us, eu)
					case -1:
						_ = w.Reset(us, eu)
					default:
						_ = w.SetDelay(us, eu, time.Duration(step)*time.Millisecond)
						_ = w.SetDelay(eu, us, time.Duration(step)*time.Millisecond)
					}
				}
				_ = w.Reset(us, eu)
			})
			got, err := io.ReadAll(to)
			require.NoError(t, err)
			require.Equal(t, sent, got)
			others.Wait()
			require.NoError(t, to.Close())
			require.NoError(t, w.Close())
		})
	})
}
