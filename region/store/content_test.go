package store

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/eventtest"
	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/keyring"
)

func TestDatabaseKeepsAndEncryptsAllContent(t *testing.T) {
	for name, keys := range map[string]*keyring.Keyring{"plain": nil, "encrypted": keyringtest.New(t, 1)} {
		t.Run(name, func(t *testing.T) {
			storetest.Each(t, func(t *testing.T, url string) {
				near, _ := migrate(t, url)
				us, full := newTestRegion(t, near, url), eventtest.FullMessage()
				if keys != nil {
					us.cfg.Keyring = keys
				}
				full.Conv = us.room("ann")
				id := us.do(full.Conv, &logpb.Command{PostEvent: logpb.FromEvent(full)})
				st := us.open()
				us.written(st)

				content, err := contentOf(t, st, full.Conv, id)
				require.NoError(t, err)
				require.Equal(t, full, content.AddTo(full.Trimmed()), "for a read")

				view, err := us.ShardOf(full.Conv).Conversation(t.Context(), full.Conv)
				require.NoError(t, err)
				view.HistoryStart, view.HistoryStartStamp = view.Head, view.Last.Stamp
				page, err := st.OlderPage(t.Context(), view, 1)
				require.NoError(t, err)
				require.Equal(t, full, full.WithContentOf(page.Events[0]), "for a recovery")

				if keys != nil {
					require.NotContains(t, dump(t, url, near), eventtest.Secret)
					require.NotContains(t, dump(t, url, near), hex.EncodeToString([]byte(eventtest.Secret)))
				}
			})
		})
	}
}
