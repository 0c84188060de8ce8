client:
  - name: add_bot
    number: 330
    summary: Creates a bot.
    doc: AddBot creates an account for a program. Its token can be limited to conversations, and to reading or writing.
    reply: [bot]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: name, number: 2, type: botName, required: true }
      - name: convs
        number: 3
        type: array
        items: conv
        max: MaxBotConvs
        description: Rooms that the user owns. The bot is added to these rooms and cannot access any others.
      - name: access
        number: 4
        type: string
        enum: [read, write]
        want: '"read" or "write", or omit it for both'
        description: Defaults to both read and write access.
      - name: adopt
        number: 820
        type: user
        description: >-
          A bot whose creator has left the rooms in `convs`. The new bot replaces it in those rooms and inherits its
          profile and, by default, its access.

  - name: list_bots
    number: 331
    summary: Lists the user's bots.
    reply: [bots]
    fields:
      - { name: id, number: 1, type: id, required: true }

  - name: remove_bot
    number: 332
    summary: Revokes a bot's access.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: name, number: 2, type: botName, required: true }

  - name: renew_bot
    number: 2530
    summary: Gives a suspended bot a new token.
    doc: RenewBot gives a suspended bot a new token. The bot keeps its conversations and its scope.
    reply: [bot]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: name, number: 2, type: botName, required: true }

server:
  - name: bot
    number: 330
    summary: Describes a bot. The response to `add_bot` or `renew_bot` includes its token.
    doc: Bot describes a bot. It answers an add_bot or a renew_bot, or is an item of Bots.
    fields:
      - { name: re, number: 1, type: id, description: Omitted inside `bots`. }
      - { name: name, number: 2, type: botName, required: true }
      - { name: user, number: 3, type: user, required: true, description: "The bot's username, as `creator:name`." }
      - name: token
        number: 4
        type: string
        description: Only included in the response to `add_bot` or `renew_bot`.
      - name: convs
        number: 5
        type: array
        items: conv
        description: The conversations that the token is limited to.
      - { name: access, number: 6, type: string, enum: [read, write], description: Omitted for both. }
      - name: created
        number: 7
        type: ms
        required: true
        description: When the bot was created, in Unix milliseconds.
      - name: shared
        number: 1780
        type: boolean
        field: IsShared
        description: 'In the response to `room_bots`, which omits `convs`: the token is not limited to this room.'
      - name: suspended
        number: 2530
        type: boolean
        field: IsSuspended
        description: The token ended when the creator was signed out everywhere. `renew_bot` issues a new one.

  - name: bots
    number: 331
    summary: The response to `list_bots` or `room_bots`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: bots, number: 2, type: array, items: server.bot, required: true }
      - name: next
        number: 1780
        type: user
        description: The `after` for the next page of `room_bots`. Even an empty page can have one.

types:
  - { name: botName, type: string, pattern: '^[A-Za-z0-9._@-]{1,32}$', read: r.botName() }
