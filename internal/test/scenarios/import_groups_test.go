package scenarios

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transfer/slackimport"
	"github.com/parley-chat/parley/region/event"
)

// groupsExport returns an export of group conversations among ada, ben, and u3 to u10. Each has the first users as its
// members, as many as its size says, and a message of ada with its index. In the last one, u10 has written too.
func groupsExport(t *testing.T, sizes ...int) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, items ...string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("["+strings.Join(items, ",")+"]"), 0o600))
	}
	var ids, users, groups []string
	for name := range strings.FieldsSeq("ada ben u3 u4 u5 u6 u7 u8 u9 u10") {
		id := `"U0` + strings.ToUpper(name) + `"`
		ids, users = append(ids, id), append(users, fmt.Sprintf(`{"id": %s, "name": %q}`, id, name))
	}
	for i, size := range sizes {
		members := strings.Join(ids[:size], ",")
		groups = append(groups, fmt.Sprintf(`{"id": "G%d", "name": "mpdm-%[1]d", "members": [%s]}`, i, members))
		messages := []string{fmt.Sprintf(`{"user": "U0ADA", "ts": "1700000000.000100", "text": "%d"}`, i)}
		if i == len(sizes)-1 {
			messages = append(messages, `{"user": "U0U10", "ts": "1700000001.000100", "text": "Bye"}`)
		}
		write(fmt.Sprintf("mpdm-%d/2023-11-14.json", i), messages...)
	}
	write("users.json", users...)
	write("channels.json")
	write("mpims.json", groups...)
	return dir
}

func TestImportMakesRoomsOfWhatNoGroupCanHold(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		o := slackimport.Options{Archive: groupsExport(t, 3, 3, 2, 10, 4)}
		require.Equal(t, 6, w.aa.mustImport(o).Imported.Messages)
		require.Zero(t, w.aa.mustImport(o).Imported.Messages)
		ada := w.aa.user("ada")
		convs := w.conversationsOf(ada, 5)
		require.Len(t, convs, 5, "only the group has no name")
		require.Equal(t, event.Group("ada", "ben", "u3"), convs[""].ID)
		require.Equal(t, []string{"0"}, ada.Messages(convs[""].ID))
		require.Equal(t, []string{"1"}, ada.Messages(convs["ada, ben, u3 (Slack history)"].ID))
	})
}

func TestGroupThatWasImportedAsARoomStaysOne(t *testing.T) {
	run(t, withRecording("v5-imported-groups", twoRegions), func(t *testing.T, w *world) {
		w.finalize()
		require.Zero(t, w.aa.mustImport(slackimport.Options{Archive: groupsExport(t, 3, 4)}).Imported.Messages)
		require.NotContains(t, w.conversationsOf(w.aa.user("ada"), 2), "")
	})
}

func TestLaterExportWithOtherMembersOfAGroupAddsOnlyNewMessages(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		imported := func(dir string) int { return w.aa.mustImport(slackimport.Options{Archive: dir}).Imported.Messages }
		require.Equal(t, 3, imported(groupsExport(t, 3, 10)))
		for _, size := range []int{4, 2} {
			require.Zero(t, imported(groupsExport(t, size, 10)), "%d members", size)
		}
		withNews := func(size int) string {
			dir, news := groupsExport(t, size, 10), `[{"user": "U0BEN", "ts": "1700100000.000100", "text": "News"}]`
			require.NoError(t, os.WriteFile(filepath.Join(dir, "mpdm-0", "2023-11-16.json"), []byte(news), 0o600))
			return dir
		}
		require.Equal(t, 1, imported(withNews(4)))
		require.Zero(t, imported(withNews(3)), "the first members again")
		ada := w.aa.user("ada")
		convs := w.conversationsOf(ada, 3)
		require.Len(t, convs, 3)
		require.Equal(t, []string{"0"}, ada.Messages(event.Group("ada", "ben", "u3")))
		require.Equal(t, []string{"News"}, ada.Messages(convs["ada, ben, u3, u4 (Slack history)"].ID))
	})
}
