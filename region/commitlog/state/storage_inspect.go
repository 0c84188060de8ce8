package state

import (
	"fmt"
	"io"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/event"
)

// Inspect calls read with the state in an archive, as engine.Inspect does.
func Inspect(archive io.Reader, dir, region string, read func(Reader) error) error {
	return engine.Inspect(archive, dir, region, func(r engine.Reader) error {
		return read(Reader{r: r, region: region})
	})
}

// derivedTables are the indexes that follow from a conversation's events alone.
var derivedTables = []struct {
	prefix    byte
	name      string
	hasValues bool // they follow from the events too
}{
	{tableActivity, "activity", false},
	{tableStanding, "standing", false},
	{tableExcluded, "excluded", true},
	{tableThread, "thread", false},
	{tableEdit, "edit", false},
	{tablePin, "pin", false},
}

// DerivedState describes the entries of a conversation's indexes, for comparing regions. They don't depend on the order
// in which the events have arrived.
func (r Reader) DerivedState(conv event.Conv) (entries []string, _ error) {
	for _, table := range derivedTables {
		prefix := append([]byte{table.prefix}, conv[:]...)
		err := r.scan(prefix, keyAfter(prefix), func(key, value []byte) (bool, error) {
			if !table.hasValues {
				value = nil
			}
			entries = append(entries, fmt.Sprintf("%s %q %x", table.name, key[len(prefix):], value))
			return true, nil
		})
		if err != nil {
			return nil, err
		}
	}
	return entries, nil
}
