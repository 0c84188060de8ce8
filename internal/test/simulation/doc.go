// Package simulation runs the whole service through random histories, and checks what Parley promises.
//
// Draw turns a seed into a Scenario: regions, users, requests and faults. Run plays it on real nodes (see worldtest),
// repairs the faults, and returns each Violation of a Promise. Shrink reduces a failing scenario to the steps that
// matter. docs/internals/testing.md says how to run it.
//
// # Promises
//
// A scenario has three to five regions with their users, owners and administrators, and requests of every kind that
// changes state. Between the requests come faults: cut and low-bandwidth links, isolation in the middle of a request,
// crashes, wrong clocks, standby takeovers, moves of users, the loss or rollback of a region's disks, a week of
// downtime, the removal of a region, and clients that stop reading. A scenario with PostgreSQL adds outages and
// restored dumps. A run checks these promises:
//
//   - regions-agree: All users and operators see the same members, settings, history and accounts.
//   - exactly-once: An acknowledged message exists once, with its text, data and file, unless only a destroyed disk had
//     it. Any region serves the file.
//   - summaries-match: Unread counts, thread lists, activity and search agree with the history that the user reads.
//   - stores-are-right: What each region stores obeys the invariants under "Regions" in the architecture page. Its
//     tables have its members and messages, and its file storage keeps the files of the users whom it may serve. After
//     a short grace period, it has dropped the replicas that it doesn't need.
//   - in-order: No client has received an event twice, out of order or after a gap. An event sorts after everything
//     that its sender's connection had seen.
//   - delivered-live: A connected member receives every event as a frame, unless the protocol allows a gap. Without a
//     fault, the frame takes a few round trips at most, and no connection ends. Each of a user's devices learns of
//     their read marks.
//   - autonomous: During a fault, a region with most of its nodes still accepts and delivers its own users' messages.
//     They can page back to every recent message that it has, and no page has a hole or a false loss.
//   - decisions-stand: An acknowledged change stands until a change that has seen it replaces it, unless its author's
//     rights were withdrawn concurrently.
//   - restrictions-win: Nobody holds a right that was withdrawn, unless a region that knew of the withdrawal granted it
//     again. A replaced password or a revoked token signs nobody in. A bot's token or an invitation ends with any
//     revocation or deactivation of its creator that its region hadn't seen. So does a reset link, which also ends with
//     its creator's role. A new password ends the session that has set it. An invitation also ends with the exclusion
//     of someone whom it has admitted, and admits nobody who was removed since its creation (exclusions.go).
//   - deleted-for-good: Deleted, erased and expired messages stay empty, in former replicas and the database too.
//     Their files and an erased password are gone.
//   - only-members-read: Nobody has received a message, name or topic whose region knew that they were excluded,
//     unless they were readmitted. The URL of a file ends with its user's membership or account.
//   - stays-in-zone: No region outside the zone stores a pinned room's name, topic, messages, files or reports.
//   - one-name: No two people have the same username, unless a destroyed disk made a region forget the name.
//   - moves-are-invisible: A move, a failover, a drain or the planned removal of a region changes nothing that a user
//     sees, including unread counts, threads, activity, search and files. A standby hands users back only once their
//     home has caught up.
//   - homes-follow-users: A home notices a user who has connected through only one other region for a period. Nobody
//     would move after a short trip, with a device at home, during an outage, while exempt, or to a region without
//     their standby. A user can return early, but only once, and only a return leaves a zone.
//   - work-finishes: Nodes start, links catch up, even over a detour, requests succeed, deleted rooms are restored or
//     destroyed, and parley status lists no problem.
//
// Each verb declares the facts that it sets, such as a pin or a read mark, and the run compares them with what users
// get back. It does so at the end, and at each step "check". Each "settle" checks the stores, the zone, the deliveries
// and the usernames, since a later step could hide a violation there. A "check" during a fault looks only at what
// must work meanwhile (autonomy.go, outage_reads.go).
//
// In scenarios_test.go, verbsWithoutFacts lists the requests that declare no fact, and excludedCommands lists the
// commands that the simulation never causes. Both give the reasons. The requests in scripted.go are never drawn.
//
// # Power
//
// The checks can only catch what a scenario provokes. Draw therefore narrows each scenario (draw.go), guesses what its
// steps will do (sketch.go), and prefers steps that collide (taste.go). It also lowers internal limits (package knob).
// Each scenario has only some of the requests and faults, and about one in ten has no faults at all. Most scenarios end
// by filling a room with the data of many features, and then copying or rebuilding it (sequels.go). Some then do the
// same for one user (finales.go), or for a room that only one region has (recovery.go). A run reports each Stake, a
// situation in which a promise could have been broken. make check-mutants plants the bugs in testdata/mutants, and
// fails unless the simulation finds each one and every Stake arises.
//
// # Read a scenario
//
// make simulate plays each history in a process of its own, one for each core. A node's panic counts as a violation. It
// shrinks each new violation, which can take a few minutes, and saves the result in .tools/simulate. This is a shrunk
// scenario:
//
//	# seed 282569410
//	# "member room7 ben" is "", want "yes" after "ann@cc add room7 ben"
//	breaks decisions-stand: member after a void decision
//	schedule 56
//	regions aa cc
//	delay 40ms
//	user ann cc
//	user ben cc
//
//	ann@cc create room7 private
//	ann@cc add room7 ben
//	settle
//	isolate cc
//	ann@cc remove room7 ben
//	operator@aa deactivate ann
//
// The first lines name the broken promise and the schedule, and describe the world. Each step is then a fault, or a
// request with its sender and the region where they connect. The step "settle" waits until all regions have everything,
// and "repair" ends all faults. Here ann removes ben while an operator on the other side of a partition deactivates
// her, so the removal must not count.
//
// A message whose name ends in "+data" has data as well as text, and one that ends in "=data" has only data. The step
// "stall" makes a user's second device stop reading until "resume" or the next "settle" (stalls.go).
//
// # Known failures
//
// To record a bug that isn't fixed yet, put its scenario in testdata/known. Each file there must still break the
// promises that it lists, so the CI gate fails once the bug is fixed. make simulate counts such violations without
// failing, unless you pass BLIND=1. A known failure can hide another bug that causes the same kind of violation.
//
// # Add a request
//
//  1. Add a verb to the table of its feature. Before it sends the request, it declares what that means: which facts it
//     sets, and which rights it requires. The drawer reads these declarations too, by calling the verb without a world,
//     so the verb must send its request with asUser, asAdministrator, overHTTP or post.
//  2. Let a witness look at its facts: an operator in observe.go, or a user in readers.go. If other steps can change
//     such a fact as a side effect, say when in lapses.go.
//  3. Use it in testdata/every_request.txt, with a check while its facts still hold.
//  4. Plant a bug in its feature, as docs/internals/testing.md describes, and check that the simulation finds it.
//
// # What a run knows
//
// The expected values follow only from the responses, and from which regions could reach each other at each step
// (history.go). They don't depend on stamps or merge rules, and no value is expected where two outcomes would both be
// right (authority.go). A run reaches into the nodes only to:
//
//   - check the invariants of what they store (stores.go, tables.go, files.go), and search the disks outside a zone.
//   - empty the caches of files, and block the writes to a stalled client.
//   - ask which replicas, rows and files they have before it destroys a disk, and which rows they have dropped.
//   - end interrupted moves without waiting for a day, lower limits, and speed up the retention clocks.
//   - change auth.accounts.registration_only without a configuration file.
//
// In make simulate, a scenario and its schedule always give the same history: see package replay. In the CI gate, Go's
// own scheduler decides, so two runs of a scenario can differ in their timing, and rarely in their result.
package simulation
