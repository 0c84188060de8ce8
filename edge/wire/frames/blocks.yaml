client:
  - name: block
    number: 62
    message: Info
    summary: Blocks the other user in a direct conversation. They can no longer message this user or see their presence.
    description: Nothing that they or their bots send notifies this user, in any conversation.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }

  - name: unblock
    number: 63
    message: Info
    summary: Unblocks a user.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }

  - name: blocks
    number: 3900
    struct: ListBlocks
    summary: Lists the users whom this user has blocked.
    description: Unlike `list`, it also covers the direct conversations that the user has hidden.
    doc: ListBlocks requests the users whom this user has blocked.
    reply: [blocks]
    fields:
      - { name: id, number: 1, type: id, required: true }

server:
  - name: blocks
    number: 3900
    summary: The response to `blocks`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: users
        number: 2
        type: array
        items: user
        required: true
        description: Sorted by username. A client must not alert its user to events from these users or their bots.
      - name: incomplete
        number: 3
        type: boolean
        description: Users may be missing because a part of the region is unavailable.

objects:
  - name: dmSettings
    struct: DMSettings
    message: DmSettings
    description: >-
      The user's own settings for a direct conversation. Included once the user has hidden or blocked the conversation.
      The other user is not told.
    fields:
      - name: left
        number: 200
        type: boolean
        required: true
        description: The conversation is hidden from lists until a new event arrives.
      - name: blocked
        number: 201
        type: boolean
        required: true
        description: The other user cannot send messages to the conversation. They can still delete their own messages.
