package scenarios

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
)

// deviceKey is one of ann's signing keys. The first is her root key.
type deviceKey int

func (k deviceKey) private() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%032d", int(k)))
}

func (k deviceKey) String() string {
	return base64.RawURLEncoding.EncodeToString(k.private()[ed25519.SeedSize:])
}

// sign returns a record with some more fields.
func (k deviceKey) sign(kind, format string, args ...any) string {
	return k.signAs("ann", kind, format, args...)
}

// signAs is sign for another user with the same keys.
func (k deviceKey) signAs(user, kind, format string, args ...any) string {
	encode, more := base64.RawURLEncoding.EncodeToString, fmt.Sprintf(format, args...)
	payload := fmt.Sprintf(`{"t":%q,"user":%q,"root":%q,"by":%q,"ts":1,%s}`, kind, user, deviceKey(0), k, more)
	signed := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode([]byte(payload))
	return signed + "." + encode(ed25519.Sign(k.private(), []byte(signed)))
}

// Ann's latest device has created a room that she has left, and that the erasing region has never seen.
func TestErasureKeepsTheKeysOfARoomInAnotherRegion(t *testing.T) {
	worldtest.Run(t, worldtest.Config{}, func(t *testing.T, w *worldtest.World) {
		const root, phone, laptop, browser deviceKey = 0, 1, 2, 3
		ctx, ann := t.Context(), w.Region("aa").SignIn("ann")
		w.Region("aa").SignIn("ben")
		upload := func(conv event.Conv, records ...string) {
			for some := range slices.Chunk(records, wire.MaxRecords) {
				require.NoError(t, ann.AddRecords(ctx, wire.AddRecords{Conv: conv, Records: some}))
			}
		}
		old := []string{root.sign("root", `"n":1`)}
		for device := deviceKey(100); device < 500; device++ {
			old = append(old, root.sign("approve", `"device":%q`, device))
		}
		upload(event.Conv{}, old...)
		stored := func(region string) (texts []string) {
			records, err := w.Region(region).Node().Region().Directory.SignedRecords(ctx, "ann")
			require.NoError(t, err)
			for _, record := range records {
				texts = append(texts, record.GetText())
			}
			return texts
		}
		w.Eventually("bb has the old keys", func() bool { return len(stored("bb")) == len(old) })
		needed := []string{
			root.sign("approve", `"device":%q`, phone),
			phone.sign("approve", `"device":%q`, laptop),
			laptop.sign("revoke", `"device":%q,"also":[%q]`, phone, browser),
		}
		upload(event.Conv{}, needed...)
		create := wire.Create{Kind: event.ConvRoom, Key: "k", Name: "tea", Members: []string{"ben"}, Encrypted: true}
		room, err := ann.Create(ctx, create)
		require.NoError(t, err)
		upload(room.ID, laptop.sign("create", `"nonce":"1"`))
		require.NoError(t, ann.Remove(ctx, room.ID, "ann"))
		w.Eventually("bb has all keys", func() bool { return len(stored("bb")) == len(old)+len(needed) })

		erase := func(ctx context.Context) error {
			_, err := w.Region("bb").Node().Region().Eraser.Erase(ctx, "ann", false)
			return err
		}
		w.Isolate("aa")
		require.ErrorIs(t, erase(ctx), accounts.ErrKeysRemain)
		require.Subset(t, stored("bb"), needed)

		w.Heal()
		w.WaitUntil("ann is erased", erase)
		for _, r := range w.Regions {
			w.Eventually("the limit holds", func() bool { return len(stored(r.Name)) < len(old) })
			require.Subset(t, stored(r.Name), append(needed, old[0]), r.Name)
		}
	})
}
