// Package roster stores which regions exist, which were removed, and which are drained, in a shard's state.
//
// The roster tells a region that was removed from one that the configuration has merely left out. The first shard of
// every region has a record for each name. A region lists itself, and the remaining regions record its removal.
//
// A removal ends one generation of a name. A region that finds its own name removed starts the next generation, unless
// it is being emptied: either it is a new region, or its operator has decided to keep it.
//
// A name doesn't tell a new region from a lost one that has returned, so a record also lists the logs that were removed
// as lost. A log that finds itself there stops, as after a rollback: nobody would read what it accepts.
package roster
