// Package accounts manages what the regions store about a user, other than their home and their conversations.
//
//   - Accounts deactivates users, revokes tokens, lists bots and stores notification settings.
//   - Bindings selects the account of a person whom an OpenID provider has authenticated, and the one that a typed
//     username means.
//   - Logins has built-in accounts, with their credentials, devices and one-time links, and the administrator role.
//     It also knows which users an import has created.
//   - Directory has profiles and contacts.
//   - Eraser erases a user's content in all regions.
//   - Recipients serves the links in digests and the service workers of browsers, which have a secret but no token.
//
// # Guarantees
//
//   - Deactivation, revocation and erasure are idempotent. After an error, repeating the call completes them.
//   - A call that ends sessions succeeds only if every shard of this region has the revocation. So it reaches the
//     nodes on both sides of a partition. Otherwise the call fails, or returns ErrPending.
//   - Two people never claim the same account in one region. If they do so in two regions during a partition, the
//     commit logs settle on one binding.
//   - A built-in account never gets a name that a user of a linked region has, in any case. Afterward, no token and no
//     single sign-on gets that name.
//   - Only a user's home region changes their credentials, and only the region that has issued a link redeems it.
//
// # Left to others
//
// Package signup decides which regions a registration needs, and whether anything else creates users.
//
// Package state ends whatever depends on a revoked token, a deactivated account or an epoch, which each sign-out of all
// devices ends. Package link carries the changes to the other regions. The callers of Logins hash passwords, verify
// passkeys, sign tokens and limit attempts.
//
// # Ownership
//
// All state is in the commit log, and there are no locks. After Eraser.SetUploads, all types are safe for concurrent
// use.
package accounts
