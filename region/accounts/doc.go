// Package accounts manages what the regions store about a user, other than their home and their conversations.
//
//   - Accounts deactivates users, revokes tokens, lists bots and stores notification settings.
//   - Bindings selects the account of a person whom an OpenID provider has authenticated, and the one that a typed
//     username means.
//   - Logins has built-in accounts, with their credentials, devices and one-time links, and the administrator role.
//     It also knows which users an import has created.
//   - People records which names with a colon belong to people, and not to bots.
//   - Directory has profiles, contacts and blocks.
//   - Eraser erases a user's content in all regions.
//   - Recipients serves the links in digests and the service workers of browsers, which have a secret but no token.
//
// # Guarantees
//
//   - Deactivation, revocation and erasure are idempotent. What an unavailable shard or region misses of them,
//     it completes by itself when it is back: see errands.go and erase_records.go.
//   - A call that ends sessions succeeds only if every shard of this region has the revocation. So it reaches the
//     nodes on both sides of a partition. Otherwise the call fails, or returns ErrPending.
//   - A name at an OpenID provider opens no existing account by itself, unless an operator allows that for a time.
//   - Two people never claim the same account in one region. If they do so in two regions during a partition, the
//     commit logs settle on one binding.
//   - A built-in account never gets a name that a user of a linked region has, ignoring case. Afterward, no token and
//     no single sign-on gets that name.
//   - Only a user's home region changes their credentials, and only the region that has issued a link redeems it.
//   - An administrator's link ends when they lose the role or are signed out everywhere.
//
// # Registration
//
// A name must belong to one person in all regions, so a registration is a two-phase commit (registration.go,
// state/account_claims.go):
//
//  1. The registering region reserves the lowercase name in every shard of every linked region, starting with itself.
//     Package signup may allow a majority of the regions instead. A shard refuses if it knows a user with that name, in
//     any letter case.
//  2. The region uses up the invitation or setup link, and creates the account in its own log. That entry decides the
//     outcome.
//  3. A claim replaces the reservations. From then on, the name accepts only tokens that identify one of the account's
//     devices. A device's ID names the claim, so if this account is lost with its region, its tokens aren't valid for a
//     later account with the same name.
//  4. An invited user joins the room. This comes last, because the name of a failed registration may go to someone
//     else.
//
// If a reservation is still open after 30 s, the shard's leader asks the registering region, which aborts the
// registration unless it has committed. If that region was removed, the claim stands if any remaining region has the
// account.
//
// Regions that were never linked may have given one name to two people, and conversations follow the name. Package link
// therefore refuses their first link until both people are deactivated. Then the earlier account wins, and an account
// wins over a user who only has a token. The loser's credentials and role are dropped.
//
// # Credentials and devices
//
// Every region stores every built-in account, as fields that merge separately: the password's hash, passkeys, the
// e-mail address, one-time links, devices and the administrator role (state/account_login_fields.go). Changes of
// credentials and redemptions of links are compare-and-set.
//
// A sign-in is verified against the local copy, so its duration doesn't reveal which accounts exist. The region that
// serves the user, which may be the standby, then adds the device, unless the credential has changed meanwhile. A new
// password signs out the earlier devices in every region, including devices that a cut-off standby signs in with the
// old password (state/account_sign_outs.go).
//
// A recovered region may have old credentials from a backup. It signs nobody in until the shard has the database's
// accounts, and has reconciled with the regions that respond. It changes no credential and redeems no link until it has
// reconciled with all regions (login_requests.go). An entry records that a shard has the database's accounts.
//
// # Bots and people
//
// A bot's username is its creator's, a colon and its own name, but an app can also give people names such as
// customer:17. Before such a person's token is first accepted, every shard records that the name is a person's
// (state/account_people.go). So ask state.Reader.CreatorOf whose bot a user is, and never parse the name.
//
// # Revocations
//
// Revocations and deactivations are written to every shard, so they end a user's sessions even while the user's own
// shard is lost. That makes it safe to keep existing sessions open during such an outage. A new sign-in reads the
// user's shard, and fails without it.
//
// A revocation expires only if it is for one token whose expiry is known. The limit on the life of tokens says nothing
// about the others, because an operator can raise it.
//
// # Conflicting bindings
//
// Every region stores all bindings. If two regions have bound one account differently, an operator's latest change
// wins, or else the earliest sign-in, and the account's tokens are revoked.
//
// # Left to others
//
// Package signup decides which regions a registration needs, and whether anything else creates users.
//
// Package state ends whatever depends on a revoked token, a deactivated account or a generation, which each sign-out of
// all devices ends. Package link carries the changes to the other regions. The callers of Logins hash passwords, verify
// passkeys, sign tokens and limit attempts.
//
// # Ownership
//
// All state is in the commit log, and there are no locks. After Eraser.SetUploads, all types are safe for concurrent
// use.
package accounts
