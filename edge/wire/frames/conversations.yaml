client:
  - name: create
    number: 6
    summary: Creates a conversation, or returns it if it already exists.
    reply: [conversation]
    order: { decode: [key, zone, public, announcement, encrypted, display_names, members] }
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: kind
        number: 2
        type: string
        enum: [dm, room, group]
        required: true
        read: r.str($name, anySize)
        description: A group has 2 to 8 other `members`, and no name, zone, settings or encryption. It needs no key.
      - name: name
        number: 3
        type: string
        max: event.MaxName
        description: A name can't consist only of invisible characters.
      - name: members
        number: 4
        type: array
        items: typedName
        required: true
        lenient: true
        max: MaxUsers
        read: r.firstMembers(f, $max)
        description: The other members. The sender is always added.
        doc: Decoding removes duplicates.
      - name: key
        number: 5
        type: key
        description: >-
          Makes the request idempotent for the same user and `zone`. Reusing the key of a room that everyone has left is
          `forbidden`.
      - name: zone
        number: 1000
        type: string
        pattern: '^[a-z][a-z0-9-]{0,31}$'
        check: event.CheckZone
        description: >-
          Permanently pins the room to one of the `zones` in `welcome`. A standby outside the zone does not list the
          room, and responds to requests for it with `unavailable`.
      - { name: public, number: 1400, type: boolean, description: Everyone can find and join the room. }
      - { name: announcement, number: 1401, type: boolean, description: Only owners can post. }
      - name: encrypted
        number: 2000
        type: boolean
        description: >-
          Permanently turns on end-to-end encryption for the conversation. A room then needs an idempotency key, which determines its ID.
      - { name: display_names, number: 1210, type: displayNames }

  - name: info
    number: 5
    summary: Gets a conversation.
    reply: [conversation]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }

  - name: list
    number: 4
    summary: Lists the user's conversations, most recently active first.
    reply: [conversations]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: after
        number: 2
        type: conv
        description: >-
          The last conversation on the previous page. On one connection, the list keeps its initial order and returns
          every conversation that existed then, possibly twice. On a new connection, naming a conversation that the user
          has left restarts the list.
      - { name: limit, number: 3, type: limit }
      - name: partial
        number: 1100
        type: boolean
        description: Return an incomplete list instead of an error while a part of the region is unavailable.

server:
  - name: conversation
    number: 3
    summary: Describes a conversation. Without `re`, it announces a conversation that the user has joined.
    doc: >-
      Conversation describes a conversation. It answers a create or info, is an item of a list, or announces a
      conversation that is new to the session.
    pushed: true
    order:
      json: [public, announcement, archived, encrypted, direct, members, member_count, head, read, last, last_in_room,
        role, blocked, unread]
      proto: [members, member_count, head, read, retention_days, expired_before, last, last_in_room, role, blocked,
        unread, topic, zone, public, announcement, archived, encrypted, direct]
    fields:
      - { name: re, number: 1, type: id, description: Omitted in an announcement and in a list. }
      - { name: id, number: 2, type: conv, required: true }
      - { name: kind, number: 3, type: convKind, required: true }
      - { name: name, number: 4, type: string, required: true, lenient: true }
      - { name: topic, number: 830, type: string, description: "The room's topic." }
      - name: zone
        number: 1000
        type: string
        description: The zone that the room is pinned to. Only regions in that zone store the room.
      - { name: members, number: 5, type: array, items: member, description: Only for a direct conversation or group. }
      - { name: member_count, number: 6, type: count, required: true }
      - { name: head, number: 7, type: cursor, required: true, description: Live events continue after this cursor. }
      - name: read
        number: 8
        type: cursor
        required: true
        lenient: true
        description: How far the user has read. For a new member, all earlier events count as read.
      - name: last
        number: 9
        type: server.event
        description: >-
          The latest event, for a list of conversations, with the text and data of its latest edit. A call appears as a
          `message` with a text such as "Missed voice call", but keeps its `kind` in an encrypted conversation.
      - { name: role, number: 60, type: string, description: "The user's role in the room, `owner` or `member`." }
      - name: blocked
        number: 61
        type: boolean
        description: The user has blocked the other user in this direct conversation.
      - { name: unread, number: 800, type: unread }
      - name: last_in_room
        number: 1700
        type: server.event
        description: The latest event that the room shows, if `last` stays in its thread.
      - name: retention_days
        number: 1550
        type: integer
        min: 1
        description: For how many days messages are kept. Absent for forever.
      - name: expired_before
        number: 1551
        type: integer
        go: int64
        description: >-
          Unix milliseconds. Earlier messages have expired: hide them, and delete cached copies. The announcement of a
          new conversation has neither this field nor `retention_days`.
      - { name: public, number: 1400, type: boolean, description: Everyone can find and join the room. }
      - { name: announcement, number: 1401, type: boolean, description: Only owners can post. }
      - { name: archived, number: 1402, type: boolean, description: The room is read-only. }
      - { name: encrypted, number: 2000, type: boolean, description: It is end-to-end encrypted. }
      - name: direct
        number: 2001
        type: boolean
        description: >-
          It is the encrypted direct conversation of its `members`, although its `kind` is `room`. Its `name` is for
          clients that do not know this field.
      - name: group
        number: 3540
        type: boolean
        description: >-
          It is the direct conversation of its three to nine `members`, although its `kind` is `room`. Its `name` is
          empty, so derive a title from the members.
      - name: last_message
        number: 10
        type: server.event
        description: >-
          The latest message that isn't deleted and doesn't stay in a thread, with its latest edit. After a deletion it
          is missing if only the database has the message before. A `welcome` omits it if it is the same as `last`.
          If only another region has it, a `welcome` omits it too, and `list` and `info` wait up to 1 s for that region.
        doc: LatestMessage covers that case.
      - name: hidden_upto
        number: 4800
        type: cursor
        description: >-
          The user has hidden this direct conversation, so lists omit it. It has no new messages up to this cursor. Any
          message or call that this cursor doesn't cover brings it back, even a late one that sorts earlier.

  - name: conversations
    number: 2
    summary: The response to `list`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: conversations, number: 2, type: array, items: server.conversation, required: true }
      - { name: more, number: 3, type: boolean, required: true }
      - name: incomplete
        number: 1100
        type: boolean
        description: Conversations may be missing, because a part of the region is unavailable.

objects:
  - name: unread
    description: Counts messages from other users between `read` and `head`. Omitted if the user is caught up.
    doc: Unread counts the messages of other users that this user has not read.
    fields:
      - { name: messages, number: 1, type: count, required: true, description: Deleted messages are not counted. }
      - name: mentions
        number: 2
        type: count
        description: The number of unread messages that mention the user or the room. Edits do not change it.
      - name: more
        number: 3
        type: boolean
        description: >-
          There may be more. At most 200 messages are counted, 200 outside threads, and earlier mentions. The
          conversations of a `welcome` or a list also share a limit, so `info` may count more.
      - { name: upto, number: 4, type: cursor, description: The count ends at this cursor instead of at `head`. }
      - { name: in_threads, number: 1700, type: count, description: The part of `messages` that stays in threads. }
      - name: mentions_in_threads
        number: 1701
        type: count
        description: The part of `mentions` that stays in threads.
      - name: more_only_in_threads
        number: 1702
        type: boolean
        description: Despite `more`, the counts are complete outside threads.
      - { name: edited, number: 1703, type: editedMentions }
      - name: read_ahead
        number: 1704
        type: array
        items: eventId
        read: r.eventIDs($name)
        description: >-
          The mentions (including `@active`) and direct messages that are after `read`, but that their thread's mark
          covers. They don't count as mentions. In a direct conversation, they don't count in `messages` either.

  - name: editedMentions
    description: The mention counts by each message's latest edit. Omitted if edits make no difference.
    doc: EditedMentions has the mention counts of an Unread, by each message's latest edit.
    fields:
      - name: mentions
        number: 1
        type: count
        required: true
        description: The number of unread messages whose latest text mentions the user or the room.
      - name: mentions_in_threads
        number: 2
        type: count
        description: The part of `mentions` that stays in threads.

types:
  - { name: convKind, type: string, enum: [dm, room] }
