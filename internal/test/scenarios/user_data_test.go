package scenarios

import (
	"bytes"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// These tests hold the erasure and the export of a user to the declarations in state/storage_keys.go.

// words is everything of a user that no table may keep.
const words state.UserData = 1 << 7

var userDataNames = map[state.UserData]string{
	state.Username:       "username",
	state.RoomNames:      "room names",
	state.SigningRecords: "signing records",
	state.ImportedID:     "imported ID",
	state.Hashes:         "hashes",
	words:                "words",
}

// namesOf describes a set of user data.
func namesOf(data state.UserData) (names []string) {
	for kind := state.UserData(1); kind != 0; kind <<= 1 {
		if data&kind != 0 {
			names = append(names, userDataNames[kind])
		}
	}
	return names
}

// traces finds azalea's data in raw keys and values.
type traces struct {
	*world

	texts  map[string]state.UserData // what to look for
	filled map[byte]state.UserData   // what each table has had at any call of noteFilled
}

func newTraces(w *world) *traces {
	texts := map[string]state.UserData{
		azalea:        state.Username,
		herRoomName:   state.RoomNames,
		herImportedID: state.ImportedID,
		herWords:      words,
	}
	return &traces{world: w, texts: texts, filled: make(map[byte]state.UserData)}
}

// lookFor adds a text that can't contain herWords, or that is stored in another form.
func (tr *traces) lookFor(kind state.UserData, text string) { tr.texts[text] = kind }

// in returns the data that some bytes have.
func (tr *traces) in(raw []byte) (found state.UserData) {
	for text, kind := range tr.texts {
		if bytes.Contains(raw, []byte(text)) {
			found |= kind
		}
	}
	return found
}

// scan returns the data in each table that isn't empty, over all shards of all regions.
func (tr *traces) scan() map[byte]state.UserData {
	tr.t.Helper()
	found := make(map[byte]state.UserData)
	read := func(l commitlog.LeaderView) error {
		return l.EachEntry(func(key, value []byte) { found[key[0]] |= tr.in(key) | tr.in(value) })
	}
	for _, s := range tr.sites {
		for _, sh := range s.Shards() {
			require.NoError(tr.t, sh.ReadAsLeader(tr.ctx, read))
		}
	}
	return found
}

// noteFilled records what the tables have now. Some have an entry only for a moment.
func (tr *traces) noteFilled() {
	tr.t.Helper()
	for prefix, data := range tr.scan() {
		tr.filled[prefix] |= data
	}
}

// erase erases both of her accounts, from a region that isn't her home.
func (tr *traces) erase() {
	tr.t.Helper()
	for _, user := range []string{azalea, azaleaBuiltIn} {
		result, err := tr.cc.nodes.Admin().Erase(tr.ctx, admin.EraseRequest{User: user})
		require.NoError(tr.t, err)
		require.Empty(tr.t, result.Error)
	}
	time.Sleep(time.Minute) // virtual time; nodes record when her sessions ended, which must not bring anything back
	tr.waitUntilReplicated()
}

func TestErasureLeavesOnlyWhatEachTableDeclares(t *testing.T) {
	run(t, withEarlyVersion(worldtest.Config{}), func(t *testing.T, w *world) {
		tr := w.fillTables()
		tr.erase()
		tr.noteFilled()

		left := tr.scan()
		for _, table := range state.Tables() {
			checkErased(t, table, tr.filled[table.Prefix], left[table.Prefix])
			delete(tr.filled, table.Prefix)
		}
		for prefix := range tr.filled {
			t.Errorf("table %q isn't declared in storage_keys.go", prefix)
		}
	})
}

// checkErased compares a table's declaration with the data that it has ever had, and with what an erasure has left.
func checkErased(t *testing.T, table state.Table, filled, left state.UserData) {
	t.Helper()
	keeps := table.Erasure.Keeps
	switch {
	case !table.HasUserData:
		assert.Empty(t, namesOf(filled), "table %q has user data: declare it withUserData", table.Prefix)
	case filled == 0 || keeps&^filled != 0:
		t.Errorf("table %q never had all the user data that it declares: add a step to fillTables", table.Prefix)
	case left&^keeps != 0:
		t.Errorf("table %q has the user's %q: erase that, or declare why it is kept", table.Prefix, namesOf(left&^keeps))
	case !table.Erasure.IsTemporary:
		assert.Empty(t, namesOf(keeps&^left), "table %q must keep this: %s", table.Prefix, table.Erasure.Reason)
	}
}

// keptInDatabase has what each table of the database keeps of an erased user. The database only copies the commit log,
// so the reasons are those of the log's tables, and it adds nothing to an export.
var keptInDatabase = map[string]state.UserData{
	"conversations":    state.RoomNames,
	"members":          state.Username,
	"events":           state.Username | state.RoomNames,
	"marks":            state.Username,
	"users":            state.Username,
	"records":          state.Username | state.ImportedID | state.SigningRecords,
	"claims":           0,
	"written":          0,
	"older":            0,
	"speed":            0,
	"goose_db_version": 0,
	"goose_lock":       0,
}

// scanDatabase returns the data in each table of a database.
func (tr *traces) scanDatabase(url string) map[string]state.UserData {
	t, ctx := tr.t, tr.ctx
	t.Helper()
	for _, s := range tr.sites {
		s.waitUntilStored()
	}
	conn, err := pgx.Connect(ctx, url)
	require.NoError(t, err)
	defer conn.Close(ctx)

	rows, _ := conn.Query(ctx, `SELECT relname::text FROM pg_class
		WHERE relnamespace = current_schema()::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition`)
	names, err := pgx.CollectRows(rows, pgx.RowTo[string]) // returns the error of the query
	require.NoError(t, err)

	found := make(map[string]state.UserData)
	for _, name := range names {
		rows, _ := conn.Query(ctx, "SELECT * FROM "+pgx.Identifier{name}.Sanitize())
		var data state.UserData
		for rows.Next() {
			data |= tr.in(bytes.Join(rows.RawValues(), []byte{0})) // pgx reads bytea in the binary format
		}
		require.NoError(t, rows.Err())
		found[name] = data
	}
	return found
}

func TestErasureLeavesOnlyWhatEachDatabaseTableDeclares(t *testing.T) {
	url := storetest.ForVirtualTime(t).Database(t)
	run(t, withEarlyVersion(worldtest.Config{Database: url}), func(t *testing.T, w *world) {
		tr := w.fillTables()
		filled := tr.scanDatabase(url)
		for _, name := range []string{"events", "records"} {
			require.Contains(t, namesOf(filled[name]), "words", "the test finds her words in %s", name)
		}

		tr.erase()
		for name, left := range tr.scanDatabase(url) {
			keeps, isDeclared := keptInDatabase[name]
			assert.True(t, isDeclared, "add the table %s to keptInDatabase, and fill it in fillTables", name)
			assert.Equal(t, namesOf(keeps), namesOf(left), "table %s", name)
		}
	})
}

// addFields adds the fields that the archive has, named as in state.ExportRule. Empty fields are omitted from the JSON.
func (u unzipped) addFields(t *testing.T, fields map[string]bool) {
	t.Helper()
	type object = map[string]any
	add := func(prefix string, objects ...object) {
		for _, o := range objects {
			for name := range o {
				fields[prefix+"."+name] = true
			}
		}
	}

	add("account", decodeJSON[object](t, u["account.json"]))
	add("conversations", decodeJSON[struct{ Conversations []object }](t, u["manifest.json"]).Conversations...)
	for name, content := range u {
		if strings.HasPrefix(name, "conversations/") && path.Ext(name) == ".json" {
			add("events", decodeJSON[[]object](t, content)...)
		}
	}
}

func TestExportHasWhatEachTableDeclares(t *testing.T) {
	run(t, withEarlyVersion(worldtest.Config{}), func(t *testing.T, w *world) {
		w.fillTables()
		exports := []unzipped{w.cc.exportUser(azalea), w.cc.exportUser(azaleaBuiltIn)}
		_, err := w.cc.nodes.Admin().Deactivate(w.ctx, azaleaBuiltIn)
		require.NoError(t, err)
		exports = append(exports, w.cc.exportUser(azaleaBuiltIn))

		fields := make(map[string]bool)
		for _, files := range exports {
			require.Empty(t, files.manifest(t).Missing)
			files.addFields(t, fields)
			for name, content := range files {
				for _, private := range []string{herSecret, othersWords, "harassment"} {
					assert.NotContains(t, string(content), private, name)
				}
			}
		}
		for _, table := range state.Tables() {
			for _, field := range table.Export.Fields {
				assert.True(t, fields[field], "table %q: export %s, and set it in fillTables", table.Prefix, field)
			}
		}

		var blocked []string
		for _, c := range exports[0].manifest(t).Conversations {
			if c.Blocked {
				blocked = append(blocked, c.Title())
			}
		}
		require.Equal(t, []string{"amy and " + azalea}, blocked, "abe's block is his secret")
	})
}
