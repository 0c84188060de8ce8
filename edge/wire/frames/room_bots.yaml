client:
  - name: room_bots
    number: 1780
    summary: Lists the bots in a room.
    doc: RoomBots requests the bots in a room, whoever created them, sorted by username.
    reply: [bots]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: after, number: 3, type: user, description: The `next` of the previous page. }

  - name: revoke_bot
    number: 1781
    summary: Deletes a bot that is limited to a room that the user owns.
    doc: RevokeBot deletes a bot whose token is limited to one room. Every owner of that room may send it.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: user, number: 3, type: user, required: true, description: "The bot's username." }
