// Package notify notifies users without an active client of new messages: by Web Push, by a webhook, and by digests by
// e-mail.
//
// # Guarantees
//
//   - The leader of a conversation's shard sends its notifications, so only one node does. It reads the log from a
//     stored position on, and stores each notification as a notice. The next leader continues there.
//   - A device is notified of a message once. If the leader fails between the notification and its notice, the next
//     leader repeats the notification with the same content, so that it replaces the first one. That affects up to a
//     second of notifications.
//   - This also holds if another region serves the user by then: their standby, or the region to which they move. The
//     log sends it the notices. While the two cannot reach each other, package region decides which of them is
//     responsible.
//   - A message that two regions have stored notifies once. If they couldn't know of each other, both notifications
//     have the same message key, except in a room that is pinned to a zone.
//   - The webhook's latest request for a user and a conversation counts the unread messages of which the user was
//     notified, and shows one of them. When that changes, a review sends a correction or a withdrawal: see review.go.
//     Only one request for a user and a conversation is in flight, apart from rings.
//   - The webhook is told when a user is signed out everywhere: see sign_outs.go.
//   - Every push shows a notification. So browsers get no withdrawals, and only the corrections that replace deleted
//     text.
//   - No push is collapsible, and a browser can tell which of two is the later one: see order.go.
//   - Notifications of a pinned room have no text, no names of the room, senders or files, and no hash of any of them.
//   - Messages of one conversation within Delay make one notification.
//   - Nothing from a user whom the recipient blocks, or from that user's bots, notifies or appears in a digest. While
//     the shard that would store such a block is unavailable, notifications wait: see blocks.go.
//   - Pushes never read the database. A digest that can't read a trimmed message lists it without its text.
//   - A call rings at once, and a missed call notifies like a message: see ring.go.
//   - Sending a message never waits for a notification. A room of any size costs one entry of the log at a time.
//   - A user has only a share of the requests of a shard, so their push services don't hold up other users: see
//     shares.go.
//
// # Example
//
// Ann writes to bob, who has no active client:
//
//  1. The row of the message adds an arrival to what is waiting in the conversation, and plans a check after Delay.
//  2. The check asks a question: which members have unread messages and no active client? The answer has a notification
//     for each of them, here for bob.
//  3. The notification is sent to bob's devices. The outcome of the question counts the notifications that have not
//     ended.
//  4. After the last one, the log stores a notice of what bob was notified of. Then the arrival is removed, so that the
//     position can pass the row.
//  5. If bob has quiet hours, or a device must be tried again, the notice is due later. It then asks the question
//     again, for bob alone.
//  6. Ann deletes the message. Its row queues a review of the members' notices (review_queue.go). Bob's notice says
//     that his devices show the message, so the review withdraws the notification, and removes the notice.
//
// # Left to others
//
// The log stores the settings of users and the notices. Package presence knows who is active. Package edge changes
// settings.
//
// # Edge cases and reasons
//
//   - If a home region and its standby can't reach each other, the standby sends the notifications for the messages
//     that both have. The home region sends them instead if the standby is isolated, and an isolated region holds its
//     notifications until it reconnects. Both regions may send what was due in the first 3 s and, with only two
//     regions, what is due after 10 minutes.
//   - A read conversation is not dismissed by a push, because browsers penalize pushes that show nothing.
//   - A muted conversation keeps its notice while the latest message is unread, so that unmuting restores the count.
//   - A region skips the reviews for users whom another region notifies. When it takes them over, it reviews all their
//     notices. A home's new leader doesn't, because that would follow every election. So if the leader changes during
//     the reviews of a failback, a change from the handover is corrected only with the conversation's next one. The
//     same goes for a mute or a block while the conversation's shard is unavailable for longer than requestTime.
//   - After a recovery without a standby, a user may miss a pending notification or get one twice.
//
// # Ownership
//
// A worker has one goroutine that reads the log of a shard, one that decides, and up to twice maxSends that send.
// One more sends sign-outs, and others ask the shards for reviews. All end with the leadership. worker.mu guards what
// they share, and is not held during I/O.
package notify
