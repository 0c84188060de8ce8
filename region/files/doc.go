// Package files stores the files that users send, in a bucket of each region that keeps them: an S3-compatible store,
// or a folder that all nodes of the region share. The log has only the description of a file.
//
// An upload consists of pieces. When all have arrived, the content is checked, and becomes a file. Once it is sent, the
// regions of its owner keep it: their home, and their standby or next home (the file's keepers). Other regions fetch a
// file when a user there opens it, or when they receive its message, and cache it for some time. A file that is larger
// than the limit of the cache is read from another region for each request. Only files of up to 8 MiB are fetched when
// their message arrives.
//
// A claim is the record in a bucket that says which commit log uses the bucket. A pinned room is a room that is pinned
// to a zone.
//
// # Guarantees
//
//   - A bucket that another log has claimed is unavailable: nothing in it is read, written, signed or reported as
//     missing. Only a new log of the same region takes over, and only while the other log is silent (see claim.go).
//   - A file never changes. Its ID names the region to which it was uploaded, which need not have it any more.
//   - The received part of an upload never shrinks, in whatever order the requests of several nodes write. Only a
//     damaged piece is dropped, and sent again.
//   - The type of a file fits its content, if files of that type have a known signature.
//   - A region gives up a kept file only after all of its keepers have confirmed that they keep it and don't count on
//     that region, and confirms nothing meanwhile. It evicts a cached copy only if another region keeps the file, or no
//     region has a message with it.
//   - A file is removed in all regions after its last message was deleted, even if a region or its file storage was
//     unavailable at the time. A missing file or message never counts as a deletion, and neither does an expiry
//     while another replica may still have the message.
//   - While a region may still forward a deleted message, the file's keepers hold the file, which nobody can open. They
//     remove it within Config.PurgeWithin in any case, and at once when its user is erased.
//   - A region copies a file only if it may store a conversation with it. Otherwise it streams the file to its client.
//   - A region that has no message with a file asks the others before it serves its cached copy.
//   - A file that was not sent is removed after a day, or when its user is erased.
//   - An upload begins only if it fits its user's quota, with all uploads and files that the user and their bots have
//     in the bucket.
//   - The bucket accepts no content while the region has pinned rooms that it may not hold.
//   - A transfer takes as long as its bytes keep arriving, and fails when they stop.
//   - Decoding an image takes bounded memory and time. An image that needs more gets no preview or thumbnail.
//   - With a primary key, all content and descriptions are written encrypted, and tied to their names (see vault.go).
//     Regions send each other plaintext, so each has its own keys.
//   - An object that is damaged or needs a missing key is an error, and never counts as missing or as kept.
//   - Every read of a file verifies its checksums, so no byte of a damaged chunk is served, copied, backed up or
//     encrypted (see checksum.go). Unencrypted files of earlier versions have only their size checked.
//   - Damaged content is logged, counted, and replaced if another region has the file (see damage.go). A keeper
//     verifies all of a file before it confirms it.
//   - A rotation replaces one object at a time, and brings no removed file back (see rotate.go). A region never
//     confirms a file that a rotation is about to remove.
//   - A personal URL works only while its user may open the file, and hasn't been signed out since (see holder.go).
//   - Thumbnails are never stored. A node serves one only while it can open the file.
//
// # Which regions keep a file
//
// The keepers of a file are its owner's home and next home, if those may store one of the file's conversations.
// Otherwise they are the regions with members of those conversations. The sweep works toward that rule, so moves and
// recoveries need no steps for files. A file's description records its conversations, so that a missing message is
// never mistaken for a deleted one.
//
// keep.go has the rule, give_up.go explains how a region safely gives up a file, and hold.go why a deleted file is held
// for a while.
//
// # Left to others
//
// The log knows which messages use a file, and which files were deleted. Package edge checks whether a user may send a
// file, or get its URL.
//
// # Edge cases and reasons
//
//   - An empty bucket is accepted, because a region that has lost its bucket needs one. The log doesn't record its
//     bucket. Logs that were recovered from the same log share one claim.
//   - File storage that is declared outside a pinned room's zone rejects uploads for every room, because a file is
//     uploaded before the message that names its room is sent. Nodes that need a remote file at the same time each
//     fetch it.
//
// # Ownership
//
// The leader of a shard removes the files of its messages. The leader of shard 0 also renews the claim, sweeps the
// bucket, rotates its keys, and removes uploads and cached copies. The bucket has all state, so any node can continue
// an upload, or fetch a file to keep it. Each node repairs the damage that it finds.
package files
