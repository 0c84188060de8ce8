package state

import (
	"fmt"
	"slices"
)

// Each table in storage_keys.go declares what the erasure and the export of a user do with it. Neither is derived from
// the declarations, because both span regions and shards: see accounts.Eraser and package exporter. Instead,
// internal/test/scenarios/user_data_test.go fills every table that has user data, and holds both to the declarations.

// Table is the declaration of a table.
type Table struct {
	Prefix      byte // the first byte of its keys
	HasUserData bool // if not, the rules are empty
	Erasure     ErasureRule
	Export      ExportRule
}

// UserData is a set of the kinds of data that may outlast an erasure. Nothing else that a user has written or set may.
type UserData uint8

// The kinds of UserData. docs/operate/erasure.md tells operators about each.
const (
	Username       UserData = 1 << iota // also as a part of the names of the user's bots
	RoomNames                           // that the user has chosen
	SigningRecords                      // the signed records that say which keys were the user's, or who is in a room
	ImportedID                          // the user's ID in the service from which they were imported
	Hashes                              // of the user's name, address or messages
)

// ErasureRule says what a table has of a user after their erasure.
type ErasureRule struct {
	Keeps       UserData // none if the erasure clears the table
	IsTemporary bool     // something other than the erasure removes the rest
	Reason      string   // for Keeps
}

// ExportRule says what the export of a user has of a table.
type ExportRule struct {
	// Fields are in the archive's JSON. They start with "account.", "conversations." or "events.".
	Fields []string
	Reason string // why there are none
}

// The reasons for keeping data that several tables share.
const (
	belongsToRoom   = "a room's name belongs to all its members"
	membershipsStay = "the user stays a member, so that their conversations keep their replicas and owners"
	decidesAccess   = "a verdict on other people's access may depend on it"
	reportsStay     = "administrators still review reports by and about the user"
	keepsOut        = "it keeps the user from signing in again"
	nameStaysTaken  = "nobody else may register the name, and a repeated import must not undo the erasure"
	verifiesRooms   = "other members need it to verify their encrypted rooms"
	isTombstone     = "the empty record wins over older copies in other regions and backups"
)

// The reasons for not exporting data that several tables share.
const (
	isIndex          = "it is derived from other tables"
	isTransient      = "it only tracks work in progress"
	isSecret         = "it would let a reader of the archive in"
	isAboutSignIn    = "it only says which tokens are valid"
	isModeration     = "it would reveal who has reported or banned whom"
	isAdministration = "it is about the installation, and only administrators may read it"
)

// declaredTables doesn't change after initialization.
var declaredTables []Table

// Tables returns the declarations of all tables.
func Tables() []Table { return slices.Clone(declaredTables) }

// withoutUserData declares a table that has nothing of a user, apart from the IDs of conversations, events and files.
func withoutUserData(prefix byte) byte { return declareTable(Table{Prefix: prefix}) }

// withUserData declares a table that names users, or has something that they have written or set.
func withUserData(prefix byte, erasure ErasureRule, export ExportRule) byte {
	return declareTable(Table{Prefix: prefix, HasUserData: true, Erasure: erasure, Export: export})
}

// declareTable returns the table's prefix. It panics if another table has that prefix.
func declareTable(table Table) byte {
	if slices.ContainsFunc(declaredTables, func(other Table) bool { return other.Prefix == table.Prefix }) {
		panic(fmt.Sprintf("state: two tables have the prefix %q", table.Prefix))
	}
	declaredTables = append(declaredTables, table)
	return table.Prefix
}

// cleared means that an erasure leaves nothing of the user, not even their name.
func cleared() ErasureRule { return ErasureRule{} }

// kept means that an erasure must leave the given data, and nothing else.
func kept(data UserData, reason string) ErasureRule { return ErasureRule{Keeps: data, Reason: reason} }

// keptForNow means that an erasure may leave the given data. reason says what removes it later.
func keptForNow(data UserData, reason string) ErasureRule {
	return ErasureRule{Keeps: data, IsTemporary: true, Reason: reason}
}

func exportedAs(fields ...string) ExportRule { return ExportRule{Fields: fields} }

func notExported(reason string) ExportRule { return ExportRule{Reason: reason} }

// EachEntry calls f with every key and value of all tables. Both are valid until f returns.
func (r Reader) EachEntry(f func(key, value []byte)) error {
	return r.scan(nil, nil, func(key, value []byte) (bool, error) {
		f(key, value)
		return true, nil
	})
}
