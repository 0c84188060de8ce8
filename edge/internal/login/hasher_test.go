package login

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/share"
)

func TestHashesAreSaltedAndNormalized(t *testing.T) {
	t.Parallel()
	const composed, decomposed = "caf\u00e9 au lait, no sugar", "cafe\u0301 au lait, no sugar"
	hash := hashPassword(composed)
	assert.NotEqual(t, hash, hashPassword(composed))
	assert.True(t, matchesHash(decomposed, hash))
	assert.False(t, matchesHash(composed+" ", hash))
	for _, broken := range []string{
		"", hash[:len(hash)-43], strings.Replace(hash, "t=1", "t=0", 1), strings.Replace(hash, "m=8", "m=999999999", 1),
	} {
		assert.False(t, matchesHash(composed, broken), broken)
	}
}

func TestHashesKeepTheirOwnCost(t *testing.T) {
	t.Parallel()
	// From the tests of Argon2's reference implementation.
	const hash = "$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4"
	assert.True(t, matchesHash("password", hash))
	assert.GreaterOrEqual(t, releasedCost.memory*releasedCost.passes, uint32(2*19<<10), "OWASP's minimum")
}

func TestAFloodFromOneAddressLeavesRoomForOthers(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		p := newHashPool()
		p.slots = share.NewPool(1, 1)
		turns := make(chan string)
		hash := func(address string) {
			assert.NoError(t, p.run(context.Background(), address, func() { turns <- address }))
		}
		const flooder, other = "2001:db8:1::/64", "2001:db8:2::/64"
		for range maxQueuedPerAddress {
			go hash(flooder)
		}
		synctest.Wait()
		require.ErrorIs(t, p.run(t.Context(), flooder, nil), errBusy)
		go hash(other)
		synctest.Wait()
		assert.Equal(t, []string{flooder, other}, []string{<-turns, <-turns})
		for range maxQueuedPerAddress - 1 {
			<-turns
		}
	})
}

func BenchmarkHash(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		releasedCost.key("plum ferry lantern oak", make([]byte, saltBytes))
	}
}
