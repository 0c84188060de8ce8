client:
  - name: history
    number: 3
    summary: Requests a page of events.
    description: >-
      A page holds at most 256 KiB besides its `authors`, unless a single message and its edit are larger. During an
      outage, a page that already has events waits 1 s for the database, or 2 s for another region, and then ends early.
      A page without events waits up to 10 s. A session processes 8 reads at a time, and its messages wait only if more
      than 32 reads are unanswered.
    reply: [page]
    order: { json: [limit, thread], query: [thread, message, limit] }
    then: r.checkHistory(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: before
        number: 3
        type: eventId
        description: Page backward from this event. Without `before` and `after`, the page ends at the newest event.
      - name: after
        number: 4
        type: cursor
        when: f.Onward
        description: Page forward from this cursor. An empty cursor starts at the oldest event.
        doc: It counts only if Onward is set.
      - field: Onward
        go: bool
        read: r.opt("after") != nil
        doc: Onward means that After is present. An empty cursor starts at the oldest event.
      - name: thread
        number: 380
        type: eventId
        description: >-
          Return only the thread that contains this event. `dup` events are resolved to the copy that remains. If older
          replies are unavailable, paging backward still returns the recent ones.
      - { name: limit, number: 5, type: limit }
      - name: message
        number: 2610
        type: eventId
        description: >-
          Return only this message, with its latest text. The page is empty if it was deleted. If the message can't be
          read right now, the request fails with `unavailable`.
      - name: current
        number: 3800
        type: boolean
        description: >-
          Page by messages in their current state. `limit` then counts messages and notices, and each comes with its
          latest edit and its standing reactions. References name the copy that remains of a duplicate. A deleted
          message is left out, unless it still has replies or has only just been deleted. It then has no content.
      - name: room_only
        number: 3801
        type: boolean
        description: With `current`, leave out the replies that stay in their threads.
      - name: since
        number: 3802
        type: eventId
        description: With `current`, page forward from this event, which isn't included.
      - name: around
        number: 3803
        type: eventId
        description: With `current`, return the messages on both sides of this one, and itself unless it is left out.
      - name: reactions
        number: 3804
        type: eventId
        description: With `current`, return only the standing reactions to this message. Page backward with `before`.
      - name: local_only
        number: 4000
        type: boolean
        description: >-
          Page backward through only what this region can read by itself. During an outage, this is the only way to
          reach a message that arrived late and sorts before an unavailable one. The page may have holes, and `more`
          says nothing about the messages that are left out.
      - name: totals_only
        number: 4100
        type: boolean
        description: With `reactions`, return the message's `reaction_totals` instead of events.

server:
  - name: page
    number: 7
    summary: The response to `history` or `pins`.
    doc: Page answers a history request. Events are in the order of event.Order.
    order: { decode: [more, threads, events] }
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: events
        number: 3
        type: array
        items: server.event
        required: true
        read: objects($reader, $name, f.readEvent)
        write: f.appendEvents
      - name: more
        number: 4
        type: boolean
        required: true
        description: >-
          If false, the page reaches every head that was announced on this connection. A region that cannot provide that
          responds with `unavailable`.
      - { field: Replies, go: 'map[event.ID]int', doc: Replies has the number of replies to the events that have any. }
      - name: threads
        number: 1700
        type: array
        items: server.thread
        description: The threads of the events that have replies, or the thread that `history` selected.
      - name: current
        number: 3800
        type: boolean
        description: The page has messages in their current state, as `history` requested.
      - name: newer
        number: 3801
        type: boolean
        description: With `around`, there are messages after the page. `more` is about those before it.
      - name: more_reactions
        number: 3802
        type: array
        items: eventId
        read: r.eventIDs($name)
        description: The messages that have older reactions than those in the page. Request them with `reactions`.
      - name: authors
        number: 3900
        type: array
        items: author
        description: >-
          In a participant's `history`, up to 200 of the users in the events' `from`, including former members. A user
          whose profile can't be read right now is left out. Keep the name that you have for that user. A deactivated
          user keeps their name.
      - name: older_unavailable
        number: 4000
        type: boolean
        description: >-
          The messages before this page can't be read right now, because another region or the database isn't
          responding. `more` is true, so request them again later.
      - name: newer_unavailable
        number: 4001
        type: boolean
        description: >-
          Like `older_unavailable`, for the messages after a forward page or a page with `around`. The newest page may
          still be available.
      - name: skipped
        number: 4002
        type: array
        items: eventId
        read: r.eventIDs($name)
        description: With `skip_unavailable` in `pins`, the pinned messages that can't be read right now.
      - name: reaction_totals
        number: 4100
        type: array
        items: reactionTotals
        description: >-
          The totals of the messages in `more_reactions`, except in encrypted conversations. Totals that take too long
          to count or don't fit are left out. Request them with `totals_only`. A message with over 20,000 reactions has
          no totals.

  - name: gap
    number: 8
    summary: The events that the client missed are too many to replay, or unavailable. Fetch them with `history`.
    doc: Gap means that the server doesn't replay the events that the client has missed. Live events continue after Head.
    pushed: true
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - name: head
        number: 2
        type: cursor
        required: true
        description: Live delivery resumes after this cursor, which is never below the client's own.
      - name: unavailable
        number: 4000
        type: boolean
        description: >-
          The next missed event can't be read right now, because another region or the database isn't responding. The
          newest page may still be available.

objects:
  - name: author
    description: The current name and image of an event's sender.
    doc: Author is what a participant may know about the sender of an event.
    fields:
      - { name: user, number: 1, type: user, required: true }
      - name: name
        number: 2
        type: string
        required: true
        description: The display name. Empty if the user has not set one, or was erased.
      - name: picture
        number: 3
        type: string
        description: The path of the profile image, relative to any region's URL.

  - name: reactionTotals
    description: How many people have reacted to a message, for each reaction.
    doc: ReactionTotals counts all standing reactions to a message, including those in the page.
    fields:
      - { name: message, number: 1, type: eventId, required: true }
      - name: upto
        number: 2
        type: cursor
        required: true
        description: The totals reflect all events up to this cursor, and no later reactions.
      - name: counts
        number: 3
        type: array
        items: reactionCount
        required: true
        description: Up to 50 reactions, the most frequent first. The user's own are the last to be left out.
      - name: more
        number: 4
        type: boolean
        description: Some reactions are left out, because there are too many or their text exceeds 64 bytes.

  - name: reactionCount
    description: The number of people who have reacted with one text. Each person counts once.
    doc: ReactionCount is the number of people who have reacted with one text.
    fields:
      - name: text
        number: 1
        type: string
        required: true
        description: The reaction, without the variation selectors U+FE0E and U+FE0F.
      - { name: count, number: 2, type: count, required: true }
      - name: mine
        number: 3
        type: array
        items: eventId
        read: r.eventIDs($name)
        description: Up to 10 of the user's own events with this reaction. Delete them to remove it.
