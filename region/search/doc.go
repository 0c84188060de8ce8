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
//   - The log never waits for the index. The indexes of a node share a quarter of a CPU core, and stop while the disk
//     lacks space or fails. Searches then fail with an error that says why.
//   - New messages, deletions and purges never wait for the database or another region. A message whose content the log
//     has trimmed is pending until that content is fetched, also across restarts. Meanwhile, its earlier texts don't
//     match, and searches in the shard are incomplete.
//   - After Indexes.Purge, the files of an index no longer have the words of the messages that were deleted before.
//   - Words match regardless of case, accents, invisible characters and the script of digits, and without spaces in
//     Chinese, Japanese, Korean and Thai. Arabic words match with and without their attached article.
//   - Rewrite resolves names and time zones on the client's node, so that indexes of any version can answer the query.
//
// # The index
//
// It is a Pebble database; keys.go has its tables. A new or edited message is first stored whole, and also kept in
// memory. About 8,000 of these recent messages then become a segment, which has one list for each word. A list has the
// positions of the word in the messages, for phrases and ranks, and a tag of their conversations. removal.go describes
// how a message leaves its segment.
//
// A search reads the recent messages, and then the lists of the segments, from the latest on, until no remaining
// segment can change the page. If the user's conversations are small, or too many words start with a prefix, it reads
// the messages of those conversations instead of lists.
//
// # Edge cases and reasons
//
//   - Parley has its own index because bleve was too slow. On two AMD EPYC cores, bleve took 0.2 ms to index a message,
//     and 0.4 to 1.1 s to find a common word among 300,000 messages.
//   - Pebble's cost depends mostly on the number of keys. A key for each word of each message would make five times as
//     many as segments do.
//   - Segments aren't merged. Each costs a search one key per word, and is deleted with its last message.
//   - A search that begins in the instant in which an older message's edit is written may miss that message.
//
// # Ownership
//
// Indexes has a goroutine for each shard, which alone writes its index, and at most one more that fetches content.
// Close ends them. Any goroutine may search.
package search
