client:
  - name: watch
    number: 12
    summary: Subscribes to the presence of users. The server sends the current status and every change.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: users, number: 2, type: users, required: true, doc: Decoding removes duplicates. }

  - name: unwatch
    number: 13
    message: Watch
    summary: Unsubscribes from the presence of users.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: users, number: 2, type: users, required: true, doc: Decoding removes duplicates. }

  - name: typing
    number: 11
    summary: Reports that the user is typing.
    description: >-
      Relayed at most once a second, in conversations of up to 100 members. A busy node holds it for up to 250 ms, and
      drops it if the user sends their message meanwhile.
    fields:
      - { name: conv, number: 1, type: conv, required: true }

server:
  - name: presence
    number: 11
    summary: A user's presence.
    description: >-
      A user is `away` when the latest `ping` from each of their clients has `away`. Changes to `away` and `offline` are
      delayed by 5 s to hide reconnects.
    doc: Presence is the presence of a user.
    pushed: true
    fields:
      - { name: user, number: 1, type: user, required: true }
      - name: status
        number: 2
        type: string
        required: true
        enum: [online, away, offline]
        description: >-
          A user who was added to a conversation appears `offline` until they post in a shared one. In a direct
          conversation, the post must be among the latest 200 events.
      - name: since
        number: 3
        type: ms
        required: true
        description: When the status began, in Unix milliseconds, or 0 if that is unknown or hidden.
      - name: unreachable
        number: 100
        type: boolean
        description: >-
          The user's home region is unreachable, so their presence is unknown. They appear `offline`, with the last
          known `since`.

  - name: typing
    number: 10
    struct: TypingNotice
    summary: A member is typing.
    doc: TypingNotice reports that a user is typing.
    pushed: true
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: from, number: 2, type: user, required: true }
