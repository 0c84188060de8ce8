// Package keyring encrypts what a region writes to its database, its file storage and its backups.
//
// A value is encrypted with Tink's XChaCha20-Poly1305, in Tink's wire format. A stream is an age file whose file key is
// such a value, because Tink's streams can't seek in Go. Both have a name as associated data, so they decrypt only in
// the place that they were written to.
//
// # Guarantees
//
//   - A key's ID is derived from the key, so a wrong key is a missing key, and is never mistaken for damaged data.
//   - The region chooses the primary key, not the node. A node that lacks it, or doesn't know it yet, gets an error
//     from Primary, never Plaintext. So does a node with keys that hasn't confirmed it for 30 seconds.
//   - A rotation reports its counts as settled only if it began to count after all writes with the previous key.
//
// # Left to others
//
// Stores know which of their objects are encrypted, and rewrite them. cluster/encryption chooses the primary key.
//
// # Ownership
//
// A Keyring has no goroutines. Its lock is a leaf, and encrypting and decrypting don't take it.
package keyring
