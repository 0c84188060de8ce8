// Package search finds messages by their words. A voter has an index of each shard that it holds, beside the shard's
// data, and the shard's leader answers queries. The index is deleted when the voter drops the shard.
//
// # Guarantees
//
//   - A user finds only messages of conversations that they are in, and only those that a page of history has too.
//     Package region adds those from below the history start, which other regions have.
//   - The index follows the log of its shard: new messages, edits, deletions, and conversations that the region drops.
//     Its position is stored in the same write, so it continues there after a crash.
//   - An index that is missing, damaged or too old is built again from the shard's state.
//   - The log never waits for the index. The indexes of a node share a quarter of a processor, and stop while the disk
//     lacks space or fails. Searches then fail with an error that says why.
//   - After Indexes.Purge, the files of an index no longer have the words of the messages that were deleted before.
//   - Words match regardless of case, accents, invisible characters and the script of digits, and without spaces in
//     Chinese, Japanese, Korean and Thai. Arabic words match with and without their attached article.
//   - Rewrite resolves names and time zones on the client's node, so that indexes of any version can answer the query.
//
// # The index
//
// It is a Pebble database with a list of messages for each word, by conversation. A search loads the lists of rare
// words, and compares them with the others in the conversations of the user. It begins with the latest active one, and
// ends when no other one can have later matches. The lists have the places of the words in the messages, for phrases
// and ranks.
//
// # Edge cases and reasons
//
//   - Parley has its own index because bleve was too slow. On two AMD EPYC cores, bleve took 0.2 ms to index a message,
//     and 0.4 to 1.1 s to find a common word among 300,000 messages.
//
// # Ownership
//
// Indexes has a goroutine for each shard, which alone writes its index. Close ends them. Any goroutine may search.
package search
