client:
  - name: report
    number: 1600
    summary: Reports a message to the administrators.
    description: >-
      Repeating a report has no effect while it is open. Any member except a bot can report someone else's message, even
      in a direct conversation.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: ref, number: 3, type: eventId, required: true }
      - name: reason
        number: 4
        type: string
        required: true
        enum: [spam, harassment, inappropriate, other]
        check: event.CheckReason
      - name: text
        number: 2000
        type: string
        max: event.MaxText
        description: What the reporter has decrypted. Only in an encrypted conversation.

  - name: ban
    number: 1601
    summary: Removes a user and their bots from a room, and keeps them out.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: user, number: 3, type: user, required: true }
      - { name: keep_invitations, number: 4, type: keepInvitations }

  - name: unban
    number: 1602
    message: Ban
    summary: Lifts a ban.
    doc: Unban lifts a ban. It does not add the user to the room.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: user, number: 3, type: user, required: true }

  - name: bans
    number: 1603
    struct: ListBans
    message: MembersRequest
    summary: Lists the users who are banned from a room.
    doc: ListBans requests the users who are banned from a room, sorted by name.
    reply: [bans]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: after, number: 3, type: user, description: The last user on the previous page. }
      - { name: limit, number: 4, type: limit }

server:
  - name: bans
    number: 1600
    summary: The response to `bans`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: bans, number: 3, type: array, items: bannedUser, required: true }
      - { name: more, number: 4, type: boolean, required: true }

objects:
  - name: bannedUser
    doc: BannedUser is a ban in force.
    fields:
      - { name: user, number: 1, type: user, required: true }
      - { name: by, number: 2, type: string, required: true, description: 'An owner, or `@admin`.' }
      - { name: ts, number: 3, type: integer, required: true, go: int64, description: Unix milliseconds. }
