client:
  - name: members
    number: 7
    message: MembersRequest
    summary: Lists the members of a conversation.
    reply: [members]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: after, number: 3, type: user, description: The last user on the previous page. }
      - { name: limit, number: 4, type: limit }

  - name: add
    number: 8
    summary: Adds users to a room.
    description: >-
      Adding a user who has never signed in fails with `not_found`. Adding a deactivated user, or a user outside the
      zone that the room is pinned to, is `forbidden`.
    reply: [ok]
    order: { decode: [display_names, users] }
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: users, number: 3, type: typedNames, required: true, doc: Decoding removes duplicates. }
      - { name: display_names, number: 1210, type: displayNames }

  - name: remove
    number: 9
    message: Users
    summary: Removes users from a room.
    description: >-
      Name yourself to leave a room, which is idempotent, or to hide a direct conversation. If only bots own a room, any
      person in it can remove a bot. When its last member leaves, a private room closes. A public room stays open, and
      the next user to join becomes its owner.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: users, number: 3, type: users, required: true, doc: Decoding removes duplicates. }
      - { name: keep_invitations, number: 4, type: keepInvitations }

  - name: role
    number: 61
    summary: Changes the role of room members.
    description: >-
      The last owner can't step down. If that owner leaves or is deactivated, the person who has been in the room
      longest takes over, unless they are deactivated or joined after the room was archived. A `role` event announces
      the new owner. If two owners leave at the same time in different regions, only `members` shows the change.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: users, number: 3, type: users, required: true, doc: Decoding removes duplicates. }
      - { name: role, number: 4, type: string, required: true, enum: [owner, member] }

  - name: rename
    number: 60
    summary: Renames a room.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: name
        number: 3
        type: string
        required: true
        max: event.MaxName
        description: An empty string removes the name.

  - name: topic
    number: 830
    summary: Sets a room's topic.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: topic
        number: 3
        type: string
        required: true
        max: event.MaxTopic
        description: An empty string removes the topic.

server:
  - name: members
    number: 4
    struct: MembersReply
    message: Members
    summary: The response to `members`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: members, number: 3, type: array, items: member, required: true }
      - { name: more, number: 4, type: boolean, required: true }
      - name: marks
        number: 5
        type: array
        items: memberMark
        description: >-
          How far the members on this page have read, in a conversation of up to 100 members. A member who has read
          nothing since they joined is left out. A blocked direct conversation has no read receipts.

objects:
  - name: member
    doc: Member is a member of a conversation.
    fields:
      - { name: user, number: 1, type: user, required: true }
      - { name: home, number: 2, type: region, required: true, lenient: true }
      - name: role
        number: 3
        type: string
        description: '`owner` or `member`. Omitted inside a `conversation` frame.'
