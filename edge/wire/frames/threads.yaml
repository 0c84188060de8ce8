client:
  - name: thread
    number: 1700
    struct: UpdateThread
    summary: Describes a thread, after following, unfollowing or marking it.
    description: >-
      The user's state is private. It is kept for their 500 most recently active threads in a conversation, and may be
      dropped once the root and all replies are deleted or have expired.
    doc: >-
      UpdateThread follows a thread, unfollows it, or reports how far the user has read it. Without Follow and Upto, it
      only requests the description.
    reply: [thread]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: root, number: 3, type: eventId, required: true, description: Any event in the thread. }
      - name: follow
        number: 4
        type: boolean
        go: '*bool'
        description: >-
          Whether the user follows the thread. Omit it to keep the setting. A user who chooses to follow starts with
          nothing unread. Wait for the response before you change the setting back.
      - name: upto
        number: 5
        type: cursor
        description: >-
          How far the user has read the thread. A mention in the room that this cursor covers no longer counts in
          `unread.mentions`. Use that for a mention that the user has seen while earlier unread messages hold back their
          read mark.

  - name: threads
    number: 1701
    struct: ListThreads
    summary: Lists the threads that the user follows.
    description: >-
      Lists the threads by their latest reply, and up to 2,000 from each shard. If a thread's latest reply is from
      before the user's region had the conversation, the thread sorts by the time at which the region got the
      conversation.
    reply: [threads]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: unread, number: 2, type: boolean, description: List only threads with unread replies. }
      - { name: after, number: 3, type: string, max: 256, description: The `next` of the previous page. }
      - { name: limit, number: 4, type: limit }

server:
  - name: thread
    number: 1700
    summary: The response to `thread`.
    doc: Thread describes a thread to a member. It answers an UpdateThread, or is an item of a Page or of Threads.
    fields:
      - { name: re, number: 1, type: id, description: Omitted inside `page` and `threads`. }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: root, number: 3, type: eventId, required: true }
      - { name: replies, number: 4, type: count, description: Deleted replies are not counted. }
      - name: participants
        number: 5
        type: array
        items: user
        description: Up to 5 users who replied, the latest first.
      - name: first
        number: 6
        type: preview
        description: The root. Omitted in pages, and if the region doesn't have it.
      - { name: last_reply, number: 7, type: preview }
      - { name: following, number: 8, type: boolean }
      - name: read
        number: 9
        type: cursor
        description: >-
          How far the user has read the thread. When a reply adds someone to a thread, this cursor starts from where
          they have read the room.
      - name: unread
        number: 10
        type: count
        description: >-
          The unread replies, if the user follows the thread. A reply is read once `read` covers it. A reply without
          `in_thread` is also read once the room's read mark covers it.
      - { name: mentions, number: 11, type: count, description: The unread replies whose latest text names the user. }
      - { name: more, number: 12, type: boolean, description: There are more unread replies. At most 100 are counted. }
      - name: unread_in_thread
        number: 13
        type: count
        description: The part of `unread` that isn't also in the room.
      - { name: unread_in_room, number: 15, type: count, description: The rest of `unread`. }
      - { name: mentions_in_thread, number: 14, type: count, description: The part of `mentions` that isn't also in the room. }
      - name: incomplete
        number: 4000
        type: boolean
        description: >-
          `replies` and `participants` may leave out old replies, which only another region has. If that region doesn't
          respond within a second, `first` is missing too, and `threads` leaves out a thread that has no newer replies.

  - name: threads
    number: 1701
    summary: The response to `threads`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: threads, number: 2, type: array, items: server.thread, required: true }
      - { name: next, number: 3, type: string, description: The `after` of the next page. Absent on the last page. }
      - name: incomplete
        number: 4
        type: boolean
        description: Threads may be missing, because a part of the region, or a region with older replies, is unavailable.

  - name: thread_mark
    number: 1702
    summary: The user has followed, unfollowed or read a thread.
    doc: ThreadMark tells a user's devices that the user has followed, unfollowed or read a thread.
    pushed: true
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: root, number: 2, type: eventId, required: true }
      - { name: following, number: 3, type: boolean }
      - { name: read, number: 4, type: cursor }

objects:
  - name: preview
    doc: Preview is the beginning of a message.
    fields:
      - { name: id, number: 1, type: eventId, required: true }
      - { name: from, number: 2, type: user, required: true }
      - { name: ts, number: 3, type: ms, required: true, description: Unix milliseconds. }
      - name: text
        number: 4
        type: string
        description: >-
          Up to 200 bytes of the latest text. Omitted in encrypted conversations, and once only the database has the
          message.
