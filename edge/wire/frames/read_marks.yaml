client:
  - name: mark
    number: 10
    summary: Reports how far the user has read.
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - name: upto
        number: 2
        type: cursor
        required: true
        description: >-
          The read mark only moves forward, and never past the events that the user's region has. During a failover or a
          recovery, the region may lack events that the client has.
      - name: room_only
        number: 1700
        type: roomOnly
        description: >-
          Replies that stay in their thread remain unread. A client that hides them from the room must set it.

server:
  - name: mark
    number: 9
    struct: MarkNotice
    summary: A member's read mark.
    description: >-
      The user's own devices receive a mark within about 0.5 s, or 1 s in a room if their node is busy. Other members
      receive it in conversations of up to 100 members, and only when it changes: at most 7 times in the minute after an
      event, and then once a minute.
    doc: MarkNotice reports how far a member has read.
    pushed: true
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: from, number: 2, type: user, required: true }
      - { name: upto, number: 3, type: cursor, required: true }
      - name: others
        number: 50
        type: array
        items: memberMark
        description: The read marks of other members. Sent only to clients that set `merge_marks` in `hello`.
      - { name: dm_settings, number: 200, type: dmSettings }

objects:
  - name: memberMark
    doc: MemberMark is how far a member has read.
    fields:
      - { name: from, number: 1, type: user, required: true }
      - { name: upto, number: 2, type: cursor, required: true }

types:
  - { name: roomOnly, type: boolean, description: Replies that stay in their thread remain unread. }
