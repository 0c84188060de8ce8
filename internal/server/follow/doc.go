// Package follow lets homes follow users: it moves a user's home to the region through which they keep connecting.
//
// A Follower has the job that does so in the background (job.go), and the verdicts and moves of parley admin rehome
// --follow. homes.FollowPolicy judges a user by their visits. A Follower then checks what the policy can't see: the
// health of all regions (health.go), the services of the new home (arrivals.go), and the user's bots (judge.go).
//
// # Guarantees
//
//   - Visits count, and moves begin, only while all regions are healthy.
//   - Just before a move, this region catches up with the others and judges the user again, so that an exemption from
//     any region is honored.
//   - Nobody moves to a region that is closed to arrivals, or that lacks a service of their present home.
//   - A user's bots move first, so the next attempt resumes an interrupted move. An exempt bot keeps its creator here.
//   - The job moves nobody without an audit entry, and waits for a user to go offline unless their move is overdue.
//   - Visits expire even while automatic moves are off.
//
// # Left to others
//
// Package edge records the visits, and package homes performs the moves. Package admin has the routes, and writes the
// audit entries. Roamer and Visits are part of its JSON, and regions of different releases exchange the calls, so both
// must stay compatible.
//
// # Ownership
//
// A Follower is safe for concurrent use. Its Settings are replaced atomically. Its only lock guards the latest check of
// the regions' health, and is a leaf. The node calls Run, whose goroutines end before it returns.
package follow
