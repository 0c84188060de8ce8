# GET /v1/openapi.json serves this document.
# It is handwritten, except between each BEGIN and END comment: `make proto` fills those in from edge/wire/frames.
openapi: 3.1.0
info:
  title: Parley HTTP API
  version: '1'
  description: >-
    Most requests map to one frame of the client protocol, and the response body is the response frame without `re`.
    The protocol's limits, permissions and errors apply. Clients must ignore unknown fields.
    Requests that need no token have a rate limit for each address, and return 429 above it.
  license:
    name: Apache 2.0
    identifier: Apache-2.0
servers:
  - { url: /, description: Any node in any region }
security:
  - token: []
tags:
  - { name: conversations }
  - { name: messages }
  - { name: members }
  - { name: users }
  - { name: accounts, description: Built-in accounts. These requests map to no frame and are refused from pages of other origins }
  - { name: bots }
  - { name: files }
  - { name: stream }
  - { name: administration, description: 'Only for users with the administrator role. The admin port has the same commands without the prefix, for operators. Requests with unknown fields are rejected, and changes go to the audit log.' }
  - { name: service }

paths:
  /v1/conversations:
    get:
      operationId: listConversations
      summary: List conversations, most recently active first
      tags: [conversations]
      parameters:
        # BEGIN generated: parameters of list
        - { name: after, in: query, description: 'The last conversation on the previous page. On one connection, the list keeps its initial order and returns every conversation that existed then, possibly twice. On a new connection, naming a conversation that the user has left restarts the list.', schema: { $ref: '#/components/schemas/conv' } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        - { name: partial, in: query, description: 'Return an incomplete list instead of an error while a part of the region is unavailable.', schema: { type: boolean } }
        # END generated
      responses:
        '200': { description: A page of conversations, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversations' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: createConversation
      summary: Create a room, a direct conversation or a group
      description: If the direct conversation or group already exists, or you already created a room with the same idempotency key, the existing conversation is returned.
      tags: [conversations]
      parameters:
        - { $ref: '#/components/parameters/key' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [members]
              properties:
                kind: { type: string, enum: [room, dm, group], default: room }
                # BEGIN generated: properties of create without kind key
                name: { type: string, maxLength: 256, description: 'A name can''t consist only of invisible characters.' }
                members: { type: array, maxItems: 200, items: { $ref: '#/components/schemas/typedName' }, description: 'The other members. The sender is always added.' }
                zone: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$', description: 'Permanently pins the room to one of the `zones` in `welcome`. A standby outside the zone does not list the room, and responds to requests for it with `unavailable`.' }
                public: { type: boolean, description: 'Everyone can find and join the room.' }
                announcement: { type: boolean, description: 'Only owners can post.' }
                encrypted: { type: boolean, description: 'Permanently turns on end-to-end encryption for the conversation. A room then needs an idempotency key, which determines its ID.' }
                display_names: { $ref: '#/components/schemas/displayNames' }
                # END generated
            examples:
              room: { value: { name: Tea, members: [bob, carol] } }
              direct: { value: { kind: dm, members: [bob] } }
      responses:
        '200': { description: The conversation, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getConversation
      summary: Get a conversation
      tags: [conversations]
      responses:
        '200': { description: The conversation, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
    patch:
      operationId: renameRoom
      summary: Rename a room
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                # BEGIN generated: properties of rename without conv
                name: { type: string, maxLength: 256, description: 'An empty string removes the name.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: deleteRoom
      summary: Delete a room
      description: Permanently deletes the room's messages and files in all regions. Only owners can delete a room.
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/settings:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    patch:
      operationId: configureRoom
      summary: Update a room's settings
      description: Omitted fields are left unchanged. Only owners can update the settings.
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              minProperties: 1
              properties:
                # BEGIN generated: properties of configure without conv
                public: { type: boolean, description: 'Everyone can find and join the room. Public rooms that aren''t archived need distinct names, ignoring case, accents, spacing and characters that look alike (Unicode TR39). Only regions that respond within 2 s are checked, and up to 50,000 public rooms per shard, so duplicates are possible.' }
                announcement: { type: boolean, description: 'Only owners can post.' }
                archived: { type: boolean, description: 'The room is read-only.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/topic:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    put:
      operationId: setTopic
      summary: Set a room's topic
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [topic]
              properties:
                # BEGIN generated: properties of topic without conv
                topic: { type: string, maxLength: 1024, description: 'An empty string removes the topic.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/pins:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getPins
      summary: List pinned messages, most recently pinned first
      tags: [conversations]
      parameters:
        # BEGIN generated: parameters of pins without conv
        - { name: after, in: query, description: 'The last message on the previous page.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        - { name: skip_unavailable, in: query, description: 'Leave out the messages that can''t be read right now, and list them in `skipped`. Otherwise the page ends before the first of them.', schema: { type: boolean } }
        # END generated
      responses:
        '200': { description: 'The pinned messages, including any edits', content: { application/json: { schema: { $ref: '#/components/schemas/server.page' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/pins/{origin}/{seq}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/origin' }
      - { $ref: '#/components/parameters/seq' }
    put:
      operationId: pinMessage
      summary: Pin a message for all members
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: unpinMessage
      summary: Unpin a message
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/messages:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getMessages
      summary: List a conversation's events in order
      description: Returns the most recent events unless you pass `before` or `after`. With `current=true`, it pages by messages instead, each with its latest edit and its standing reactions, and also accepts `since`, `around`, `room_only` and `reactions`. If the response lacks `current`, a region isn't upgraded yet, and the page has raw events.
      tags: [messages]
      parameters:
        # BEGIN generated: parameters of history without conv
        - { name: before, in: query, description: 'Page backward from this event. Without `before` and `after`, the page ends at the newest event.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: after, in: query, description: 'Page forward from this cursor. An empty cursor starts at the oldest event.', schema: { $ref: '#/components/schemas/cursor' } }
        - { name: thread, in: query, description: 'Return only the thread that contains this event. `dup` events are resolved to the copy that remains. If older replies are unavailable, paging backward still returns the recent ones.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: message, in: query, description: 'Return only this message, with its latest text. The page is empty if it was deleted. If the message can''t be read right now, the request fails with `unavailable`.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        - { name: current, in: query, description: 'Page by messages in their current state. `limit` then counts messages and notices, and each comes with its latest edit and its standing reactions. References name the copy that remains of a duplicate. A deleted message is left out, unless it still has replies or has only just been deleted. It then has no content.', schema: { type: boolean } }
        - { name: room_only, in: query, description: 'With `current`, leave out the replies that stay in their threads.', schema: { type: boolean } }
        - { name: since, in: query, description: 'With `current`, page forward from this event, which isn''t included.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: around, in: query, description: 'With `current`, return the messages on both sides of this one, and itself unless it is left out.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: reactions, in: query, description: 'With `current`, return only the standing reactions to this message. Page backward with `before`.', schema: { $ref: '#/components/schemas/eventId' } }
        - { name: local_only, in: query, description: 'Page backward through only what this region can read by itself. During an outage, this is the only way to reach a message that arrived late and sorts before an unavailable one. The page may have holes, and `more` says nothing about the messages that are left out.', schema: { type: boolean } }
        - { name: totals_only, in: query, description: 'With `reactions`, return the message''s `reaction_totals` instead of events.', schema: { type: boolean } }
        # END generated
      responses:
        '200': { description: A page of events, content: { application/json: { schema: { $ref: '#/components/schemas/server.page' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: sendMessage
      summary: Send a message
      description: Sending to `@bob` creates the direct conversation if it does not exist yet.
      tags: [messages]
      parameters:
        - { $ref: '#/components/parameters/key' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of send without conv key kind thread
                text: { $ref: '#/components/schemas/text' }
                data: { $ref: '#/components/schemas/data' }
                ref: { $ref: '#/components/schemas/eventId', description: 'The message to reply to, or the event that an edit, deletion or reaction applies to.' }
                mentions: { $ref: '#/components/schemas/mentions' }
                in_thread: { $ref: '#/components/schemas/inThread' }
                files: { type: array, maxItems: 10, items: { $ref: '#/components/schemas/uploadedFile' }, description: 'Uploaded files to attach to the message.' }
                forward: { $ref: '#/components/schemas/original' }
                keep: { type: array, items: { $ref: '#/components/schemas/keptField' }, description: 'For an edit: which of `text`, `data` and `mentions` keep their current value. An edit replaces the others. It has no effect in an encrypted conversation.' }
                # END generated
            example: { text: hello }
      responses:
        '200':
          description: The message was stored
          content:
            application/json:
              schema:
                allOf: [{ $ref: '#/components/schemas/server.sent' }]
                properties:
                  recipient_deactivated: { type: boolean, description: 'The other user of this direct conversation is deactivated. Outside your home region, it may be missing unless the path has their exact username' }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/messages/{origin}/{seq}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/origin' }
      - { $ref: '#/components/parameters/seq' }
    patch:
      operationId: editMessage
      summary: Edit one of your messages
      description: Omitted fields are left unchanged, and an empty value clears a field. In an encrypted conversation, the edit replaces all of them.
      tags: [messages]
      parameters:
        - { $ref: '#/components/parameters/key' }
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, properties: { text: { $ref: '#/components/schemas/text' }, data: { $ref: '#/components/schemas/data' }, mentions: { $ref: '#/components/schemas/mentions' } } }
      responses:
        '200': { $ref: '#/components/responses/sent' }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: deleteMessage
      summary: Delete a message
      tags: [messages]
      parameters:
        - { $ref: '#/components/parameters/key' }
      responses:
        '200': { $ref: '#/components/responses/sent' }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/messages/{origin}/{seq}/reactions:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/origin' }
      - { $ref: '#/components/parameters/seq' }
    post:
      operationId: reactToMessage
      summary: React to a message
      tags: [messages]
      parameters:
        - { $ref: '#/components/parameters/key' }
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, properties: { text: { $ref: '#/components/schemas/text' } } }
            example: { text: 👍 }
      responses:
        '200': { $ref: '#/components/responses/sent' }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/members:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: listMembers
      summary: List members, sorted by name
      tags: [members]
      parameters:
        # BEGIN generated: parameters of members without conv
        - { name: after, in: query, description: 'The last user on the previous page.', schema: { $ref: '#/components/schemas/user' } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: A page of members, content: { application/json: { schema: { $ref: '#/components/schemas/server.members' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: addMembers
      summary: Add users to a room
      tags: [members]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [users]
              properties:
                # BEGIN generated: properties of add without conv
                users: { $ref: '#/components/schemas/typedNames' }
                display_names: { $ref: '#/components/schemas/displayNames' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/members/{user}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: user, in: path, required: true, schema: { $ref: '#/components/schemas/user' } }
    patch:
      operationId: changeRole
      summary: Change a member's role
      tags: [members]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [role]
              properties:
                # BEGIN generated: properties of role without conv users
                role: { type: string, enum: [owner, member] }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeMember
      summary: Remove a member or leave a conversation
      tags: [members]
      parameters:
        # BEGIN generated: parameters of remove without conv users
        - { name: keep_invitations, in: query, schema: { $ref: '#/components/schemas/keepInvitations' } }
        # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/bans:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: listBans
      summary: List the users who are banned from a room that you own, sorted by name
      tags: [members]
      parameters:
        # BEGIN generated: parameters of bans without conv
        - { name: after, in: query, description: 'The last user on the previous page.', schema: { $ref: '#/components/schemas/user' } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: A page of bans, content: { application/json: { schema: { $ref: '#/components/schemas/server.bans' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/bans/{user}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: user, in: path, required: true, schema: { $ref: '#/components/schemas/user' } }
    put:
      operationId: banUser
      summary: Ban a current or former member from a room that you own
      tags: [members]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of ban without conv user
                keep_invitations: { $ref: '#/components/schemas/keepInvitations' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: unbanUser
      summary: Lift a ban that an owner imposed
      tags: [members]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/reports:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: reportMessage
      summary: Report a message to the administrators
      tags: [messages]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ref, reason]
              properties:
                # BEGIN generated: properties of report without conv
                ref: { $ref: '#/components/schemas/eventId' }
                reason: { type: string, enum: [spam, harassment, inappropriate, other] }
                text: { type: string, maxLength: 16384, description: 'What the reporter has decrypted. Only in an encrypted conversation.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/threads/{origin}/{seq}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/origin' }
      - { $ref: '#/components/parameters/seq' }
    get:
      operationId: getThread
      summary: Describe the thread that contains a message
      tags: [messages]
      responses:
        '200': { description: The thread, content: { application/json: { schema: { $ref: '#/components/schemas/server.thread' } } } }
        default: { $ref: '#/components/responses/problem' }
    put:
      operationId: updateThread
      summary: Follow or unfollow a thread, or mark it as read
      tags: [messages]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of thread without conv root
                follow: { type: boolean, description: 'Whether the user follows the thread. Omit it to keep the setting. A user who chooses to follow starts with nothing unread. Wait for the response before you change the setting back.' }
                upto: { $ref: '#/components/schemas/cursor', description: 'How far the user has read the thread. A mention in the room that this cursor covers no longer counts in `unread.mentions`. Use that for a mention that the user has seen while earlier unread messages hold back their read mark.' }
                # END generated
            example: { follow: true }
      responses:
        '200': { description: The thread, content: { application/json: { schema: { $ref: '#/components/schemas/server.thread' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/threads:
    get:
      operationId: getThreads
      summary: List the threads that you follow, by their latest reply
      tags: [messages]
      parameters:
        # BEGIN generated: parameters of threads
        - { name: unread, in: query, description: 'List only threads with unread replies.', schema: { type: boolean } }
        - { name: after, in: query, description: 'The `next` of the previous page.', schema: { type: string, maxLength: 256 } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: A page of threads, content: { application/json: { schema: { $ref: '#/components/schemas/server.threads' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/read:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    put:
      operationId: markRead
      summary: Mark events as read
      tags: [conversations]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                upto: { $ref: '#/components/schemas/cursor', description: Mark events up to this cursor. Defaults to all events }
                # BEGIN generated: properties of mark without conv upto
                room_only: { $ref: '#/components/schemas/roomOnly', description: 'Replies that stay in their thread remain unread. A client that hides them from the room must set it.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/typing:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: sendTyping
      summary: Show a typing indicator for a few seconds
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/signals:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: sendSignal
      summary: Pass a payload to other clients in a direct conversation, to set up a call
      description: It may be lost. To receive replies, send it as a frame of an event stream instead.
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [payload]
              properties:
                # BEGIN generated: properties of signal without conv
                to: { type: string, maxLength: 64, description: 'The one session that receives it. By default, all other sessions of both users do. A session''s ID changes when its client reconnects.' }
                payload: { type: string, minLength: 1, maxLength: 32768, description: 'The server neither reads nor stores it. A signal that waits 3 s for a link between regions is dropped.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/calls:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: reportCall
      summary: Record the start or the end of a call
      description: The first report of each counts.
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [call, state]
              properties:
                # BEGIN generated: properties of call without conv
                call: { type: string, pattern: '^[A-Za-z0-9_-]{1,48}$', description: 'The ID that the caller has chosen.' }
                state: { type: string, enum: [started, answered, missed, declined, ended] }
                video: { type: boolean }
                seconds: { type: integer, minimum: 0, maximum: 604800, description: 'The duration, with `ended`.' }
                reports_answer: { type: boolean, description: 'With `started`: the server records a missed call unless `answered` or an end follows within 75 s. It records none if the node stops too.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/ice:
    get:
      operationId: getICE
      summary: Get the region's relay for calls, with credentials
      tags: [conversations]
      responses:
        '200': { description: The servers. There are none if the region has no relay, content: { application/json: { schema: { $ref: '#/components/schemas/server.ice' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/block:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    put:
      operationId: blockUser
      summary: Block the other user in a direct conversation
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: unblockUser
      summary: Unblock the other user
      tags: [conversations]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/blocks:
    get:
      operationId: listBlocks
      summary: List the users you have blocked
      tags: [conversations]
      responses:
        '200': { description: The blocked users, content: { application/json: { schema: { $ref: '#/components/schemas/server.blocks' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/bots:
    get:
      operationId: listBots
      summary: List your bots
      tags: [bots]
      responses:
        '200': { description: All bots, content: { application/json: { schema: { $ref: '#/components/schemas/server.bots' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: addBot
      summary: Create a bot
      tags: [bots]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                # BEGIN generated: properties of add_bot
                name: { $ref: '#/components/schemas/botName' }
                convs: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/conv' }, description: 'Rooms that the user owns. The bot is added to these rooms and cannot access any others.' }
                access: { type: string, enum: [read, write], description: 'Defaults to both read and write access.' }
                adopt: { $ref: '#/components/schemas/user', description: 'A bot whose creator has left the rooms in `convs`. The new bot replaces it in those rooms and inherits its profile and, by default, its access.' }
                # END generated
      responses:
        '200': { description: 'The bot, including its token', content: { application/json: { schema: { $ref: '#/components/schemas/server.bot' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/bots/{name}:
    parameters:
      - { name: name, in: path, required: true, schema: { $ref: '#/components/schemas/botName' } }
    delete:
      operationId: removeBot
      summary: Revoke a bot's access and remove it from its conversations
      tags: [bots]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/bots/{name}/token:
    parameters:
      - { name: name, in: path, required: true, schema: { $ref: '#/components/schemas/botName' } }
    post:
      operationId: renewBot
      summary: Give a suspended bot a new token
      description: The bot keeps its conversations and its access.
      tags: [bots]
      responses:
        '200': { description: 'The bot, including its new token', content: { application/json: { schema: { $ref: '#/components/schemas/server.bot' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/bots:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: listRoomBots
      summary: List the bots in a room, sorted by username
      tags: [bots]
      parameters:
        # BEGIN generated: parameters of room_bots without conv
        - { name: after, in: query, description: 'The `next` of the previous page.', schema: { $ref: '#/components/schemas/user' } }
        # END generated
      responses:
        '200': { description: A page of bots, content: { application/json: { schema: { $ref: '#/components/schemas/server.bots' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/bots/{user}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: user, in: path, required: true, description: The bot's username, schema: { $ref: '#/components/schemas/user' } }
    delete:
      operationId: revokeRoomBot
      summary: Delete a bot that is limited to a room that you own, whoever created it
      tags: [bots]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/hooks/{conv}/{token}:
    parameters:
      - { name: conv, in: path, required: true, description: The room, schema: { $ref: '#/components/schemas/conv' } }
      - { name: token, in: path, required: true, description: The token of a bot with write access to the room, schema: { type: string } }
    post:
      operationId: postToHook
      summary: Post a message to a Slack-compatible incoming webhook
      description: >-
        Text beyond 16 KiB is truncated, and only the first 50 mentions notify. A body nested more than 32 levels deep is
        rejected. A bare `@bob` or `@here` is a mention with `link_names`, or in a block's `mrkdwn` that isn't `verbatim`.
        Only the entities `&amp;`, `&lt;` and `&gt;` are decoded. Unknown emoji codes stay as text. A `thread_ts` that is
        not a message ID is ignored.
      tags: [bots]
      security: [{}]
      parameters:
        - { $ref: '#/components/parameters/key' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                text: { type: string }
                attachments: { type: array, items: { type: object } }
                blocks: { type: array, items: { type: object } }
                mrkdwn: { type: boolean, default: true, description: 'Whether `text` has emphasis, code and quotes' }
                link_names: { type: boolean, default: false, description: Whether a bare `@name` is a mention }
            example: { text: The build is green }
      responses:
        '200': { description: The text `ok`, content: { text/plain: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/invitations:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getInvitations
      summary: List a room's invitations
      description: Owners see all invitations. Other members see only their own.
      tags: [members]
      responses:
        '200': { description: The active invitations, content: { application/json: { schema: { $ref: '#/components/schemas/server.invitations' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: addInvitation
      summary: Create an invitation link
      tags: [members]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of invite without conv
                uses: { type: integer, minimum: 1, maximum: 100000, default: 100, description: 'The maximum number of users who can join, across all regions.' }
                expires: { $ref: '#/components/schemas/ms', description: 'When the invitation expires, in Unix milliseconds, at most a year from now. Defaults to seven days from now.' }
                # END generated
      responses:
        '200': { description: The invitation, content: { application/json: { schema: { $ref: '#/components/schemas/server.invitation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/invitations/{token}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: token, in: path, required: true, schema: { $ref: '#/components/schemas/invitationToken' } }
    delete:
      operationId: removeInvitation
      summary: Revoke an invitation
      tags: [members]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/rooms:
    get:
      operationId: listPublicRooms
      summary: List or search the public rooms of all regions, by name
      tags: [conversations]
      parameters:
        # BEGIN generated: parameters of rooms
        - { name: query, in: query, description: 'Words that must all occur in the name or topic. Case, accents and a leading `#` are ignored.', schema: { type: string, maxLength: 200 } }
        - { name: after, in: query, description: 'The `next` of the previous page.', schema: { type: string, maxLength: 8192 } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: A page of rooms, content: { application/json: { schema: { $ref: '#/components/schemas/server.rooms' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/rooms/{conv}/join:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: joinPublicRoom
      summary: Join a public room
      tags: [members]
      responses:
        '200': { description: The room, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/invitations/{invitation}:
    parameters:
      - { name: invitation, in: path, required: true, description: The invitation token, schema: { $ref: '#/components/schemas/invitationToken' } }
    post:
      operationId: joinRoom
      summary: Accept an invitation
      tags: [members]
      responses:
        '200': { description: The room, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/notifications:
    patch:
      operationId: setNotifications
      summary: Update conversation and notification settings
      description: Omitted fields are left unchanged. Send an empty object to read the current settings.
      tags: [users]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of notify
                conv: { $ref: '#/components/schemas/conv', description: 'The conversation that the level applies to. If omitted, the level becomes the default for conversations without their own.' }
                level: { $ref: '#/components/schemas/newLevel' }
                favourite: { $ref: '#/components/schemas/favourite' }
                marked_unread: { $ref: '#/components/schemas/markedUnread' }
                quiet: { $ref: '#/components/schemas/quietHours', description: 'Set to null or an empty object to turn off quiet hours.' }
                email: { $ref: '#/components/schemas/email' }
                email_code: { $ref: '#/components/schemas/emailCode' }
                ref: { $ref: '#/components/schemas/eventId', description: 'The first unread message with `marked_unread`, or the message that `saved` applies to.' }
                saved: { type: boolean, description: 'Whether `ref` is one of the user''s saved messages. A user can save 500 messages. Only the ID is stored, so read the message with `history`.' }
                # END generated
            example: { level: mentions }
      responses:
        '200': { description: All settings, content: { application/json: { schema: { $ref: '#/components/schemas/server.notify' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/notifications/subscriptions:
    post:
      operationId: addSubscription
      summary: Add a browser's Web Push subscription
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [subscription]
              properties:
                # BEGIN generated: properties of push
                subscription: { $ref: '#/components/schemas/pushSubscription' }
                secret: { type: string, minLength: 22, maxLength: 128, description: 'A random string with which the service worker maintains the subscription without a token. It is valid as long as the subscription is.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeSubscription
      summary: Remove a Web Push subscription
      tags: [users]
      parameters:
        # BEGIN generated: parameters of unpush
        - { name: endpoint, in: query, required: true, schema: { $ref: '#/components/schemas/endpoint' } }
        # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/profile:
    patch:
      operationId: setProfile
      summary: Update your profile
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                # BEGIN generated: properties of profile
                name: { type: string, maxLength: 128, description: 'The display name. Omit it to keep the current name, or send an empty string to remove it. A name can''t consist only of invisible characters.' }
                picture: { type: string, maxLength: 32768, description: 'A PNG, JPEG, GIF or WebP image as a data URL. An empty string removes the image. The image can have up to 2,048 pixels per side, and a JPEG up to 64 scans.' }
                status: { type: string, maxLength: 400, description: 'One line of text. An empty string removes the status.' }
                status_until: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64, description: 'With `status`, when it expires, in Unix milliseconds. At most 10 years ahead.' }
                time_zone: { type: string, maxLength: 64, description: 'An IANA time zone, such as `Europe/Berlin`. An empty string removes it.' }
                hide_time: { type: boolean, description: 'While true, the time zone is removed and new ones are ignored.' }
                # END generated
            example: { name: Alice Smith }
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/users:
    get:
      operationId: getUsers
      summary: Get user profiles
      tags: [users]
      parameters:
        - { name: user, in: query, required: true, schema: { $ref: '#/components/schemas/users' } }
      responses:
        '200': { description: The profile of each user, content: { application/json: { schema: { $ref: '#/components/schemas/server.profiles' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/users/search:
    get:
      operationId: findUsers
      summary: Search for users by name
      description: Matches the beginning of each word in a name. Without `conv`, the `users.directory` setting controls which users you can find.
      tags: [users]
      parameters:
        # BEGIN generated: parameters of find
        - { name: text, in: query, required: true, description: 'Each word must match the start of a word in a display name or username. A word of three or more letters can match anywhere. Case and accents are ignored.', schema: { type: string, maxLength: 128 } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 50, default: 50 } }
        - { name: conv, in: query, description: 'Search the members of this conversation, whatever `users.directory` is. The user''s own region answers, so this works while other regions are unreachable. The sender must be a member, and can''t be a participant or a bot with a limited token. In a room with over 1,000 members, the server checks at most 1,000 matching users, whether or not they are members.', schema: { $ref: '#/components/schemas/conv' } }
        # END generated
      responses:
        '200': { description: The matching profiles, content: { application/json: { schema: { $ref: '#/components/schemas/server.profiles' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/records:
    post:
      operationId: addRecords
      summary: Add signed records to your own set, or to that of an encrypted conversation
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [records]
              properties:
                # BEGIN generated: properties of add_records
                conv: { $ref: '#/components/schemas/conv', description: 'Omit it for the user''s own set.' }
                records: { type: array, minItems: 1, maxItems: 100, items: { $ref: '#/components/schemas/signedRecord' }, description: 'Up to 192 KiB in all.' }
                replace: { type: boolean, description: 'Uses the reserve of the user''s set, if the records don''t fit otherwise. Not with `conv`.' }
                # END generated
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/records/query:
    post:
      operationId: getRecords
      summary: Get the signed records of users and encrypted conversations
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [sets]
              properties:
                # BEGIN generated: properties of records without watch
                sets: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/recordQuery' } }
                # END generated
      responses:
        '200': { description: A page of each set, content: { application/json: { schema: { $ref: '#/components/schemas/server.records' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/activity:
    get:
      operationId: listActivity
      summary: List your mentions, thread replies and reactions, the latest first
      description: Covers all of your conversations. A bot gets only those that its token allows.
      tags: [messages]
      parameters:
        # BEGIN generated: parameters of activity
        - { name: kind, in: query, description: 'List only items of this kind. Without it, a reply that mentions the user is listed only as a `mention`.', schema: { type: string, enum: [mention, reply, reaction] } }
        - { name: unread, in: query, description: 'List only unread items.', schema: { type: boolean, default: false } }
        - { name: after, in: query, description: 'The `next` value from the previous page.', schema: { type: string, maxLength: 128 } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: A page of activity, content: { application/json: { schema: { $ref: '#/components/schemas/server.activity' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/search:
    get:
      operationId: searchMessages
      summary: Search messages
      description: Searches all of your conversations. A bot can search only the conversations that its token allows.
      tags: [messages]
      parameters:
        # BEGIN generated: parameters of search
        - { name: query, in: query, required: true, description: 'Words, "quoted phrases" and the filters from:, in:, before:, after:, on: and has:. Up to 50 words. Curly quotes and guillemets also enclose a phrase. `before:` and `after:` also take a time, such as 2026-12-24T18:00:00+01:00. `from:me` is the user who searches, unless a contact has that name. Invisible characters are ignored, digits match in any script, and Arabic matches with or without the prefixes ال, و, بال, كال, فال and لل.', schema: { type: string, maxLength: 512 }, example: 'from:bob "tea time"' }
        - { name: conv, in: query, description: 'Search only this conversation.', schema: { $ref: '#/components/schemas/conv' } }
        - { name: time_zone, in: query, description: 'The time zone of the days in `query`, as an IANA name or an offset such as +01:00.', schema: { type: string, maxLength: 64, default: UTC } }
        - { name: order, in: query, description: '`best` ranks the latest 10,000 matches by word frequency and adjacency.', schema: { type: string, enum: [newest, best], default: newest } }
        - { name: after, in: query, description: 'The `after` value from the previous page.', schema: { type: string, maxLength: 128 } }
        - { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
        # END generated
      responses:
        '200': { description: The matching messages, content: { application/json: { schema: { $ref: '#/components/schemas/server.found' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/login:
    get:
      operationId: getSignInMethods
      summary: Get the ways to sign in with a built-in account
      tags: [accounts]
      security: []
      responses:
        '200':
          description: The other fields are present only if accounts are on
          content:
            application/json:
              schema:
                type: object
                required: [accounts]
                properties:
                  accounts: { type: boolean }
                  sign_up: { type: boolean, description: Anyone can register }
                  email: { type: boolean, description: Reset links can be sent by email }
                  min_password: { type: integer, format: int64 }
                  passkey_domain: { type: string }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/password:
    post:
      operationId: signInWithPassword
      summary: Sign in with a password
      description: An unknown username and a wrong password both return 401. After five failures in a row, attempts return 429 for 15 seconds, which doubles up to an hour.
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user, password]
              properties:
                user: { type: string, description: 'A username or a confirmed email address, in any case' }
                password: { type: string, format: password }
                token: { $ref: '#/components/schemas/wantsToken' }
                device: { $ref: '#/components/schemas/deviceName' }
      responses:
        '200': { $ref: '#/components/responses/session' }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/passkey:
    post:
      operationId: signInWithPasskey
      summary: Sign in with a passkey
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [passkey]
              properties:
                passkey: { $ref: '#/components/schemas/passkeyResponse' }
                token: { $ref: '#/components/schemas/wantsToken' }
                device: { $ref: '#/components/schemas/deviceName' }
      responses:
        '200': { $ref: '#/components/responses/session' }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/link:
    post:
      operationId: previewLink
      summary: Describe a link without using it
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [link]
              properties:
                link: { $ref: '#/components/schemas/accountLink' }
      responses:
        '200':
          description: What the link does
          content:
            application/json:
              schema:
                type: object
                required: [kind]
                properties:
                  kind: { type: string, enum: [join, setup, reset, email] }
                  url: { type: string, description: Open the link at this URL instead. This region does not have the room }
                  user: { type: string, description: The account that a reset or email link belongs to }
                  new: { type: boolean, description: The reset link claims an imported account }
                  room: { type: string }
                  inviter: { type: string }
                  inviter_name: { type: string }
                  newcomers: { type: boolean, description: The invitation admits people without an account }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/register:
    post:
      operationId: register
      summary: Create an account and sign in
      description: Send a password or a passkey. A `setup` link creates the first administrator, and a `join` link adds the user to its room. Without a link, sign-up must be open. Returns 503 unless all regions are reachable, or a majority with `auth.accounts.registration_only`.
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user]
              properties:
                user: { type: string, pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{1,31}$', description: Stored in lower case }
                password: { $ref: '#/components/schemas/newPassword' }
                passkey: { $ref: '#/components/schemas/passkeyResponse' }
                link: { $ref: '#/components/schemas/accountLink' }
                token: { $ref: '#/components/schemas/wantsToken' }
                device: { $ref: '#/components/schemas/deviceName' }
      responses:
        '200': { $ref: '#/components/responses/session' }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/forgot:
    post:
      operationId: requestReset
      summary: Request a reset link by email
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [user]
              properties:
                user: { type: string, description: A username or a confirmed email address }
      responses:
        '202': { description: The same response whether or not the account exists }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/reset:
    post:
      operationId: resetAccount
      summary: Set a password or passkey with a reset link
      description: Signs out all devices, and doesn't sign in. A link from an administrator also removes the existing passkeys and the email address.
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [link]
              properties:
                link: { $ref: '#/components/schemas/accountLink' }
                password: { $ref: '#/components/schemas/newPassword' }
                passkey: { $ref: '#/components/schemas/passkeyResponse' }
      responses:
        '200':
          description: The account was reset
          content:
            application/json:
              schema:
                type: object
                required: [user]
                properties:
                  user: { type: string }
                  pending: { type: boolean, description: Revoked sessions behind a partition may stay open until it heals }
        default: { $ref: '#/components/responses/problem' }
  /v1/login/email:
    post:
      operationId: confirmEmail
      summary: Confirm an email address with its link
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [link]
              properties:
                link: { $ref: '#/components/schemas/accountLink' }
      responses:
        '200':
          description: The address is confirmed
          content:
            application/json:
              schema:
                type: object
                required: [user, email]
                properties:
                  user: { type: string }
                  email: { type: string }
        default: { $ref: '#/components/responses/problem' }
  /v1/account:
    get:
      operationId: getAccount
      summary: Get your account
      tags: [accounts]
      responses:
        '200':
          description: The account
          content:
            application/json:
              schema:
                type: object
                required: [user, admin, built_in, can_invite, password, email, passkeys]
                properties:
                  user: { type: string }
                  admin: { type: boolean }
                  open_reports: { type: integer, format: int64, description: 'How many reports you can review as an administrator, up to 100. Omitted for none' }
                  built_in: { type: boolean, description: False if you sign in with a token or single sign-on }
                  can_invite: { type: boolean, description: Your invite links admit people without an account }
                  password: { type: boolean, description: You have a password }
                  email: { type: string, description: The confirmed address for reset links }
                  pending_email: { type: string, description: An address that awaits confirmation }
                  passkeys: { type: array, items: { $ref: '#/components/schemas/passkeyInfo' } }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/proof:
    post:
      operationId: createProof
      summary: Confirm your password or passkey
      tags: [accounts]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                password: { type: string, format: password }
                passkey: { $ref: '#/components/schemas/passkeyResponse' }
      responses:
        '200':
          description: A proof for this session. It is valid for 10 minutes, unless you remove its passkey
          content:
            application/json:
              schema:
                type: object
                required: [proof, expires]
                properties:
                  proof: { type: string }
                  expires: { type: integer, format: int64, description: Unix milliseconds }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/password:
    put:
      operationId: setPassword
      summary: Set your password
      description: >-
        Ends all of your sessions, including this one and any copy of it. A browser gets a new session cookie.
        Other clients ask for a new token with `token`, or sign in again.
      tags: [accounts]
      parameters:
        - { $ref: '#/components/parameters/proof' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password]
              properties:
                password: { $ref: '#/components/schemas/newPassword' }
                token: { type: boolean, description: Return the token of a new session }
      responses:
        '200': { $ref: '#/components/responses/replacedSession' }
        '202': { $ref: '#/components/responses/replacedSession' }
        '204': { description: The password is set and your earlier sessions have ended }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/secure:
    post:
      operationId: secureAccount
      summary: Secure your account after a theft
      description: >-
        Does what setting your password does. It also removes your email address, and all passkeys but the one behind
        the proof. The password must differ from the current one. After a proof with a passkey, omit it to have none.
      tags: [accounts]
      parameters:
        - { $ref: '#/components/parameters/proof' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                password: { $ref: '#/components/schemas/newPassword' }
                token: { type: boolean, description: Return the token of a new session }
      responses:
        '200': { $ref: '#/components/responses/replacedSession' }
        '202': { $ref: '#/components/responses/replacedSession' }
        '204': { description: The account is secured and your earlier sessions have ended }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/email:
    put:
      operationId: setAccountEmail
      summary: Set or remove the email address for reset links
      tags: [accounts]
      parameters:
        - { $ref: '#/components/parameters/proof' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [email]
              properties:
                email: { type: string, description: Empty to remove it }
      responses:
        '202': { description: A confirmation link was sent }
        '204': { description: The address was removed }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/devices:
    get:
      operationId: listDevices
      summary: List your signed-in devices
      tags: [accounts]
      responses:
        '200':
          description: The devices with the newest first
          content:
            application/json:
              schema:
                type: object
                required: [devices]
                properties:
                  devices: { type: array, items: { $ref: '#/components/schemas/device' } }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/devices/{id}:
    parameters:
      - { name: id, in: path, required: true, description: The device ID, schema: { type: string } }
    delete:
      operationId: signOutDevice
      summary: Sign out a device
      tags: [accounts]
      responses:
        '202': { $ref: '#/components/responses/pending' }
        '204': { description: The device is signed out in all regions }
        default: { $ref: '#/components/responses/problem' }
  /v1/passkeys/request-options:
    post:
      operationId: getPasskeyRequestOptions
      summary: Get the options to sign in with a passkey
      description: Send the result to the same region within 10 minutes. Passkey requests need an `Origin` in the passkey domain.
      tags: [accounts]
      security: []
      responses:
        '200': { $ref: '#/components/responses/ceremony' }
        default: { $ref: '#/components/responses/problem' }
  /v1/passkeys/creation-options:
    post:
      operationId: getPasskeyCreationOptions
      summary: Get the options to create a passkey for a registration or reset
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                user: { type: string, description: The new username. A reset link needs none }
                link: { $ref: '#/components/schemas/accountLink' }
      responses:
        '200': { $ref: '#/components/responses/ceremony' }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/passkeys/creation-options:
    post:
      operationId: getAccountPasskeyCreationOptions
      summary: Get the options to create another passkey
      tags: [accounts]
      responses:
        '200': { $ref: '#/components/responses/ceremony' }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/passkeys:
    post:
      operationId: addPasskey
      summary: Add a passkey
      tags: [accounts]
      parameters:
        - { $ref: '#/components/parameters/proof' }
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [passkey]
              properties:
                passkey: { $ref: '#/components/schemas/passkeyResponse' }
                name: { type: string, description: Defaults to one based on User-Agent }
      responses:
        '201': { description: The passkey, content: { application/json: { schema: { $ref: '#/components/schemas/passkeyInfo' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/account/passkeys/{id}:
    parameters:
      - { name: id, in: path, required: true, description: The credential ID in base64url, schema: { type: string } }
    patch:
      operationId: renamePasskey
      summary: Rename a passkey
      tags: [accounts]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: { type: string }
      responses:
        '204': { description: The passkey is renamed }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removePasskey
      summary: Remove a passkey
      description: Returns 409 if it is your only way to sign in.
      tags: [accounts]
      parameters:
        - { $ref: '#/components/parameters/proof' }
      responses:
        '204': { description: The passkey is removed }
        default: { $ref: '#/components/responses/problem' }
  /v1/terminal/code:
    post:
      operationId: approveTerminal
      summary: Approve a terminal's sign-in
      description: The web client sends this for a `/#terminal=CHALLENGE` link. It also works without a built-in account.
      tags: [accounts]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [challenge]
              properties:
                challenge: { type: string, description: The S256 code challenge of RFC 7636 }
      responses:
        '200':
          description: A code that works once within 5 minutes
          content:
            application/json: { schema: { type: object, required: [code], properties: { code: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/terminal/token:
    post:
      operationId: signInTerminal
      summary: Exchange a terminal's code for a token
      description: A built-in account gets a new device, which expires with the browser's session. Other users get the browser's token.
      tags: [accounts]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code, verifier]
              properties:
                code: { type: string }
                verifier: { type: string, description: The code verifier of RFC 7636 }
                device: { $ref: '#/components/schemas/deviceName' }
      responses:
        '200': { $ref: '#/components/responses/session' }
        default: { $ref: '#/components/responses/problem' }
  /v1/session:
    delete:
      operationId: endSession
      summary: Revoke the current token
      description: A valid token is accepted even if its address is over the rate limit.
      tags: [users]
      responses:
        '202': { $ref: '#/components/responses/pending' }
        '204': { description: The token is revoked in all regions }
        default: { $ref: '#/components/responses/problem' }
  /v1/sessions:
    delete:
      operationId: endSessions
      summary: Revoke all of your tokens
      description: >-
        Also suspends your bots, and ends your invitations, one-time links, push subscriptions and digests. A valid token
        is accepted even if its address is over the rate limit.
      tags: [users]
      responses:
        '202': { $ref: '#/components/responses/pending' }
        '204': { description: The tokens are revoked in all regions }
        default: { $ref: '#/components/responses/problem' }
  /v1/presence:
    get:
      operationId: getPresence
      summary: Get the presence of users
      tags: [users]
      parameters:
        - { name: user, in: query, required: true, description: Users who share a conversation with you, schema: { $ref: '#/components/schemas/users' } }
      responses:
        '200':
          description: The status of each user
          content:
            application/json:
              schema:
                type: object
                required: [presence]
                properties:
                  presence: { type: array, items: { $ref: '#/components/schemas/server.presence' } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/stream:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: streamConversation
      summary: Stream a conversation's events to an EventSource
      description: Each server-sent event is an `event` or a `gap` frame. Its ID is the cursor to resume from. If the request accepts `text/event-stream`, a temporary failure is an empty stream with a `retry` delay.
      tags: [messages]
      security: [{ token: [] }, { query: [] }]
      parameters:
        - { name: Last-Event-ID, in: header, description: Resume after this cursor. By default the stream starts with the next event, schema: { $ref: '#/components/schemas/cursor' } }
        - { name: after, in: query, description: 'Like `Last-Event-ID`, for the first request of an EventSource', schema: { $ref: '#/components/schemas/cursor' } }
      responses:
        '200': { description: The events, content: { text/event-stream: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/files/{id}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/file' }
    get:
      operationId: openFile
      summary: Get a file's download URL
      description: Only members of the conversation can request the URL. It changes weekly, and works without a token for one to two weeks. It stops earlier if the user loses access to the file, or is signed out everywhere. If the region has a CDN, all members share a URL that always lasts until it expires, unless the room is pinned to a zone.
      tags: [files]
      parameters:
        - { name: redirect, in: query, description: Set to `false` to get the URL in the response body instead of a redirect, schema: { type: boolean, default: true } }
      responses:
        '200':
          description: The URL
          content:
            application/json:
              schema:
                type: object
                required: [url, expires]
                properties:
                  url: { type: string, description: 'A path on this server, or a CDN URL' }
                  expires: { $ref: '#/components/schemas/ms' }
        '302': { description: A redirect to the file }
        default: { $ref: '#/components/responses/problem' }
  /v1/files:
    options:
      operationId: describeUploads
      summary: Get the server's tus capabilities
      tags: [files]
      security: []
      responses:
        '200': { description: 'The `Tus-Version`, `Tus-Extension` and `Tus-Max-Size` headers' }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: createUpload
      summary: Start a file upload
      description: 'Uploads use version 1.0 of the [tus protocol](https://tus.io/protocols/resumable-upload), which has clients in many languages. Every request must include `Tus-Resumable: 1.0.0`. `X-HTTP-Method-Override` replaces the method of any of them. Send chunks of at least 16 KiB: an upload is rejected once it takes 1,000 more requests than such chunks would need. The response to a `POST` or `PATCH` with a session cookie has an `Upload-Token` header. That bearer token works without the cookie, but only for uploads, for an hour, and while the session lasts.'
      tags: [files]
      parameters:
        - { $ref: '#/components/parameters/tus' }
        - { name: Upload-Length, in: header, required: true, description: The size of the file in bytes, schema: { type: integer, format: int64, minimum: 1 } }
        - { name: Upload-Metadata, in: header, description: 'tus metadata: `filename`, `filetype` (a media type) and, for a pinned room, `conv` (the conversation ID)', schema: { type: string } }
      requestBody:
        description: The file's content. You can also send it in later requests
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        '201': { description: 'The `Location` header contains the upload path, which ends with the file ID' }
        default: { $ref: '#/components/responses/problem' }
  /v1/files/{id}:
    parameters:
      - { $ref: '#/components/parameters/file' }
      - { $ref: '#/components/parameters/tus' }
    head:
      operationId: findUpload
      summary: Get an upload's progress
      tags: [files]
      responses:
        '200': { description: The `Upload-Offset` header contains the number of bytes received }
        default: { $ref: '#/components/responses/problem' }
    patch:
      operationId: continueUpload
      summary: Continue an upload
      tags: [files]
      parameters:
        - { name: Upload-Offset, in: header, required: true, schema: { type: integer, format: int64, minimum: 0 } }
      requestBody:
        required: true
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        '204': { description: 'The `Upload-Offset` header contains the new offset. Once it reaches `Upload-Length`, you can attach the file to a message' }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeUpload
      summary: Cancel an incomplete upload
      tags: [files]
      responses:
        '204': { description: Success }
        default: { $ref: '#/components/responses/problem' }
  /v1/files/{id}/{signature}:
    parameters:
      - { $ref: '#/components/parameters/file' }
      - { name: signature, in: path, required: true, schema: { type: string } }
    get:
      operationId: downloadFile
      summary: Download a file
      tags: [files]
      security: []
      responses:
        '200': { description: The file, content: { '*/*': { schema: { type: string, format: binary } } } }
        '206': { description: The requested range }
        default: { $ref: '#/components/responses/problem' }
  /v1/files/{id}/{signature}/thumbnail:
    parameters:
      - { $ref: '#/components/parameters/file' }
      - { name: signature, in: path, required: true, schema: { type: string } }
    get:
      operationId: downloadThumbnail
      summary: Download an image's thumbnail
      description: Returns a JPEG or PNG of up to 720 by 600 pixels, already rotated. If the file has no thumbnail, returns the original.
      tags: [files]
      security: []
      responses:
        '200': { description: The thumbnail or the original, content: { '*/*': { schema: { type: string, format: binary } } } }
        '206': { description: The requested range }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/users:
    post:
      operationId: adminListUsers
      summary: List and search the users of all regions, by user name
      description: Searches user names and display names. A whole email address finds the built-in accounts that have confirmed it.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminPage' }
      responses:
        '200': { description: A page of users, content: { application/json: { schema: { $ref: '#/components/schemas/admin.users' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/locate:
    post:
      operationId: adminLocateUser
      summary: Get a user's home region and sessions
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: The user's location, content: { application/json: { schema: { $ref: '#/components/schemas/admin.location' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/deactivate:
    post:
      operationId: adminDeactivateUser
      summary: Lock a user out of all regions
      description: You can't deactivate yourself.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [user], properties: { user: { type: string }, keep_invitations: { type: boolean, description: Keeps the invitations by which the user has joined rooms } } }
      responses:
        '200': { description: The result, content: { application/json: { schema: { $ref: '#/components/schemas/admin.account' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/reactivate:
    post:
      operationId: adminReactivateUser
      summary: Let a deactivated user sign in again
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: The result, content: { application/json: { schema: { $ref: '#/components/schemas/admin.account' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/revoke:
    post:
      operationId: adminRevokeTokens
      summary: Sign a user out everywhere, or revoke a bot or a token
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, properties: { user: { type: string }, token_id: { type: string, description: Instead of user } } }
      responses:
        '200': { description: The result, content: { application/json: { schema: { $ref: '#/components/schemas/admin.revocation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/erase:
    post:
      operationId: adminEraseUser
      summary: Deactivate a user and permanently delete their content
      description: Can take minutes, and continues if you disconnect. You can't erase yourself.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [user], properties: { user: { type: string }, only_count: { type: boolean, description: Change nothing } } }
      responses:
        '200': { description: The result, content: { application/json: { schema: { $ref: '#/components/schemas/admin.erasure' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/users/move:
    post:
      operationId: adminMoveUser
      summary: Move a user and their bots to another home region
      description: Can take minutes, and continues if you disconnect.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [user, to], properties: { user: { type: string }, to: { type: string, description: A region } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/reset-link:
    post:
      operationId: adminCreateResetLink
      summary: Create a one-time link that sets a user's password or passkey
      description: Whoever opens the link gets the account, including its private conversations. Using it signs the user out everywhere and removes their credentials. Fails with 403 if the user is an administrator.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object, required: [url, expires], properties: { url: { type: string }, expires: { type: string, format: date-time } } } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/users/send-reset:
    post:
      operationId: adminSendReset
      summary: Email a reset link to a user's confirmed address
      description: The link isn't returned. Fails with 409 if the user has no confirmed address.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/administrators:
    post:
      operationId: adminListAdministrators
      summary: List the administrators
      tags: [administration]
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object, required: [users], properties: { users: { type: array, items: { type: string } } } } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/promote:
    post:
      operationId: adminPromoteUser
      summary: Make a user an administrator
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { $ref: '#/components/schemas/admin.account' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/demote:
    post:
      operationId: adminDemoteUser
      summary: Remove a user's administrator role
      description: You can't demote yourself.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { $ref: '#/components/schemas/admin.account' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms:
    post:
      operationId: adminListRooms
      summary: List and search the rooms of all regions, by name
      description: A pinned room is listed only by the regions in its zone.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminPage' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { $ref: '#/components/schemas/admin.rooms' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/archive:
    post:
      operationId: adminArchiveRoom
      summary: Make a room read-only
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminRoom' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/set-role:
    post:
      operationId: adminSetRole
      summary: Change the role of a room's member
      description: The user must already be a member. A room always keeps one owner, and a bot can't be made one.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room, user, role], properties: { room: { $ref: '#/components/schemas/conv' }, user: { type: string }, role: { enum: [owner, member] } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/unarchive:
    post:
      operationId: adminUnarchiveRoom
      summary: Reopen an archived room
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminRoom' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/delete:
    post:
      operationId: adminDeleteRoom
      summary: Permanently delete a room with its messages and files
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminRoom' }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/default-rooms:
    post:
      operationId: adminListDefaultRooms
      summary: List the rooms that new users join
      tags: [administration]
      responses:
        '200': { description: Success, content: { application/json: { schema: { $ref: '#/components/schemas/admin.rooms' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/default-rooms/set:
    post:
      operationId: adminSetDefaultRoom
      summary: Set whether new users join a public room
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room, default], properties: { room: { type: string, description: An ID or a name }, default: { type: boolean } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/members:
    post:
      operationId: adminListMembers
      summary: List a room's members, by user name
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room], properties: { room: { $ref: '#/components/schemas/conv' }, after: { type: string }, limit: { type: integer, minimum: 1, maximum: 200, default: 50 } } }
      responses:
        '200': { description: A page of members, content: { application/json: { schema: { $ref: '#/components/schemas/admin.members' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/export:
    get:
      operationId: adminDownloadExport
      summary: Export a user's data or a room, as a link that a browser can save
      description: Takes either `user` or `room`. Otherwise it is the same as `POST`.
      tags: [administration]
      parameters:
        - { name: user, in: query, schema: { type: string } }
        - { name: room, in: query, schema: { $ref: '#/components/schemas/conv' } }
      responses:
        '200': { $ref: '#/components/responses/archive' }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: adminExport
      summary: Export a user's data or a room
      description: >-
        An administrator gets only public rooms and rooms that they are a member of. Of a user, they get the account and
        what the user and their bots wrote in those rooms.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminExport' }
      responses:
        '200': { $ref: '#/components/responses/archive' }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/export/preview:
    post:
      operationId: adminPreviewExport
      summary: Describe an export without reading its messages
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminExport' }
      responses:
        '200':
          description: What the export would include
          content:
            application/json:
              schema:
                type: object
                required: [file_name, conversations]
                properties:
                  file_name: { type: string }
                  conversations: { type: integer, format: int64 }
                  left_out: { type: array, items: { type: string }, description: Sentences about what the caller may not have }
                  missing: { type: array, items: { type: string }, description: Sentences about what can't be read right now }
  /v1/admin/rooms/ban:
    post:
      operationId: adminBanUser
      summary: Ban a user and their bots from a room
      description: The user may be an owner, or not a member. Owners can't lift this ban.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room, user], properties: { room: { $ref: '#/components/schemas/conv' }, user: { type: string }, keep_invitations: { type: boolean, description: Keeps the invitations by which the user has joined the room } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/unban:
    post:
      operationId: adminUnbanUser
      summary: Lift a ban
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room, user], properties: { room: { $ref: '#/components/schemas/conv' }, user: { type: string } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object, properties: { unknown: { type: boolean, description: No region knows the user } } } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/rooms/bans:
    post:
      operationId: adminListBans
      summary: List the users who are banned from a room, by name
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room], properties: { room: { $ref: '#/components/schemas/conv' }, after: { type: string }, limit: { type: integer, minimum: 1, maximum: 200, default: 50 } } }
      responses:
        '200': { description: A page of bans, content: { application/json: { schema: { $ref: '#/components/schemas/admin.bans' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/reports:
    post:
      operationId: adminListReports
      summary: List the open reports, or the closed ones, most recent first
      description: Leaves out the reports of your own messages. Each request is recorded in the audit log.
      tags: [administration]
      requestBody:
        content:
          application/json:
            schema: { type: object, properties: { resolved: { type: boolean }, after: { type: string }, limit: { type: integer, minimum: 1, maximum: 200, default: 50 } } }
      responses:
        '200': { description: A page of reports, content: { application/json: { schema: { $ref: '#/components/schemas/admin.reports' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/reports/resolve:
    post:
      operationId: adminResolveReport
      summary: Close a report, and all others of the same message
      description: The outcome `deleted` also deletes the message.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [report, outcome], properties: { report: { type: string }, outcome: { type: string, enum: [dismissed, resolved, deleted] } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/messages/delete:
    post:
      operationId: adminDeleteMessage
      summary: Delete a message, and close its reports
      description: In a direct conversation, the message must have been reported. Otherwise the response is that for a room that doesn't exist.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [room, message], properties: { room: { $ref: '#/components/schemas/conv' }, message: { $ref: '#/components/schemas/eventId' } } }
      responses:
        '200': { description: Success, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/bots:
    post:
      operationId: adminListUserBots
      summary: List a user's bots
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminUser' }
      responses:
        '200': { description: All of their bots, content: { application/json: { schema: { $ref: '#/components/schemas/admin.bots' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/bots/search:
    post:
      operationId: adminListBots
      summary: List and search all bots, by name
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminPage' }
      responses:
        '200': { description: A page of bots, content: { application/json: { schema: { $ref: '#/components/schemas/admin.bots' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/retention:
    post:
      operationId: adminListRetention
      summary: Get the installation's retention period, and list the rooms that have their own
      tags: [administration]
      requestBody:
        content:
          application/json:
            schema: { type: object, properties: { room: { $ref: '#/components/schemas/conv' }, after: { type: string }, limit: { type: integer, minimum: 1, maximum: 200, default: 50 } } }
      responses:
        '200':
          description: The periods. With `room`, only that room is listed, unless it follows the installation
          content:
            application/json:
              schema:
                type: object
                required: [installation, rooms]
                properties:
                  installation: { $ref: '#/components/schemas/admin.period' }
                  rooms: { type: array, items: { $ref: '#/components/schemas/admin.period' } }
                  next: { type: string }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/retention/set:
    post:
      operationId: adminSetRetention
      summary: Set the retention period of the installation or of a room
      description: Send exactly one of `days`, `forever` and `inherit`. Deletion starts 24 hours after a change.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                room: { $ref: '#/components/schemas/conv' }
                days: { type: integer, minimum: 1, maximum: 36500 }
                forever: { type: boolean }
                inherit: { type: boolean, description: The room follows the installation. }
                dry_run: { type: boolean, description: Changes nothing. }
                confirm: { type: boolean, description: Required unless messages are then kept forever. }
      responses:
        '200':
          description: The period that then applies
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/admin.period'
                  - type: object
                    required: [messages]
                    properties:
                      messages: { type: integer, format: int64, description: At least this many existing messages will be deleted. }
                      pending: { type: array, description: The regions that didn't respond., items: { type: object, properties: { region: { type: string }, why: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/team/set:
    post:
      operationId: adminSetTeam
      summary: Set the team's name and logo
      description: A missing field keeps its value, and an empty string removes it. Anyone can read both at `/v1/team`.
      tags: [administration]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name: { type: string, maxLength: 128 }
                logo: { type: string, maxLength: 32768, description: 'A data URL with a PNG, JPEG, GIF or WebP image.' }
      responses:
        '200': { description: Done, content: { application/json: { schema: { type: object } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/regions:
    post:
      operationId: adminListRegions
      summary: Get the status and the problems of every region
      tags: [administration]
      responses:
        '200': { description: All regions, content: { application/json: { schema: { $ref: '#/components/schemas/admin.regions' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/audit:
    post:
      operationId: adminListAudit
      summary: List and search the audit log of all regions, most recent first
      description: Searches `who`, `action` and `request`. An ID that may be a direct conversation's appears as `***`.
      tags: [administration]
      requestBody: { $ref: '#/components/requestBodies/adminPage' }
      responses:
        '200': { description: A page of entries, content: { application/json: { schema: { $ref: '#/components/schemas/admin.audit' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/admin/slo/report:
    get:
      operationId: adminGetReport
      summary: Get the SLO report of all regions
      tags: [administration]
      parameters:
        - { name: since, in: query, schema: { type: string, enum: [15m, 1h, 6h, 24h, 7d, 30d], default: 24h } }
      responses:
        '200': { description: The report, content: { text/html: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/export:
    get:
      operationId: exportOwnData
      summary: Download your account data, and everything that you and your bots wrote
      description: Not for bots.
      tags: [service]
      responses:
        '200': { $ref: '#/components/responses/archive' }
        default: { $ref: '#/components/responses/problem' }
  /v1/stream:
    post:
      operationId: openStream
      summary: Open a session over server-sent events instead of a WebSocket
      tags: [stream]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              description: The fields of `hello`, except for the token
              properties:
                device: { type: string, maxLength: 128 }
                cursors: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/cursor' } }
                merge_marks: { type: boolean }
                progress: { type: boolean }
                partial: { type: boolean }
                calls: { type: boolean }
                listening_ms: { type: integer, format: int64, minimum: 0 }
      responses:
        '200': { description: 'The frames, beginning with `welcome`. With `progress`, such frames can come first, and then an `error` can replace `welcome`.', content: { text/event-stream: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/stream/{node}/{session}:
    parameters:
      - { name: node, in: path, required: true, description: The `node` value from `welcome`, schema: { type: string } }
      - { name: session, in: path, required: true, description: The `session` value from `welcome`, schema: { type: string } }
    post:
      operationId: sendFrames
      summary: Send frames to a stream's session, which delivers the responses
      tags: [stream]
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema: { type: string, description: 'One frame per line, up to 1 MiB in total' }
      responses:
        '204': { description: The session received the frames }
        default: { $ref: '#/components/responses/problem' }
  /v1/openapi.json:
    get:
      operationId: getDescription
      summary: Get this OpenAPI document
      tags: [service]
      security: [{}]
      responses:
        '200': { description: This document, content: { application/json: { schema: { type: object } } } }

components:
  securitySchemes:
    token: { type: http, scheme: bearer, bearerFormat: JWT }
    query: { type: apiKey, in: query, name: access_token, description: For clients that cannot set headers. Proxies may log the token }
  parameters:
    conv:
      name: conv
      in: path
      required: true
      description: A conversation ID, or `@` followed by a username in any case for a direct conversation. The name is matched against the users with whom you have one, and an ambiguous name is `not_found`. For a first message, it is matched as when you create a conversation. A service must use the exact username
      schema: { type: string }
      examples:
        room: { value: b0010203-0405-4607-8809-0a0b0c0d0e0f }
        direct: { value: '@bob' }
    origin: { name: origin, in: path, required: true, description: The part of an event's ID before the slash, schema: { $ref: '#/components/schemas/origin' } }
    seq: { name: seq, in: path, required: true, description: The part of an event's ID after the slash, schema: { type: integer, format: int64, minimum: 1 } }
    file: { name: id, in: path, required: true, description: The file ID, schema: { $ref: '#/components/schemas/fileId' } }
    tus: { name: Tus-Resumable, in: header, required: true, description: The version of the tus protocol, schema: { type: string, enum: [1.0.0] } }
    proof: { name: Parley-Proof, in: header, required: true, description: From POST /v1/account/proof, schema: { type: string } }
    key:
      name: Idempotency-Key
      in: header
      description: Makes the request idempotent, so you can safely retry it with the same key.
      schema: { $ref: '#/components/schemas/key' }
  requestBodies:
    adminPage:
      content:
        application/json:
          schema:
            type: object
            properties:
              query: { type: string, maxLength: 200, description: 'Each word must occur, in any case' }
              after: { type: string, description: The value of `next` on the previous page }
              limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
    adminRoom:
      required: true
      content:
        application/json:
          schema: { type: object, required: [room], properties: { room: { $ref: '#/components/schemas/conv' } } }
    adminExport:
      required: true
      content:
        application/json:
          schema: { type: object, minProperties: 1, maxProperties: 1, properties: { user: { type: string }, room: { $ref: '#/components/schemas/conv' } } }
    adminUser:
      required: true
      content:
        application/json:
          schema: { type: object, required: [user], properties: { user: { type: string } } }
  responses:
    pending:
      description: The request has succeeded, but a shard is unavailable. Revoked sessions behind a partition may stay open until it heals
      content:
        application/json:
          schema:
            type: object
            required: [pending]
            properties:
              pending: { type: boolean }
    replacedSession:
      description: The change is made and your earlier sessions have ended. If no new one could be started, sign in again
      content:
        application/json:
          schema:
            type: object
            properties:
              token: { type: string }
              expires: { type: string, format: date-time }
              pending: { type: boolean, description: 'Comes with status 202. A shard is unavailable, so earlier sessions behind a partition may stay open until it heals' }
    archive:
      description: A ZIP file, whose `manifest.json` lists what was left out or is missing. An error after it has begun aborts the connection
      content: { application/zip: { schema: { type: string, contentMediaType: application/zip } } }
    session:
      description: You are signed in. The response sets the session cookie unless you asked for a token
      content:
        application/json:
          schema:
            type: object
            required: [user, expires]
            properties:
              user: { type: string }
              expires: { type: string, format: date-time }
              token: { type: string }
              conv: { type: string, description: The room that a new user joined }
    ceremony:
      description: The start of a WebAuthn ceremony
      content:
        application/json:
          schema:
            type: object
            required: [ceremony, options]
            properties:
              ceremony: { type: string, description: Send this back with the credential }
              options: { type: object, description: The JSON form of publicKey for navigator.credentials }
    sent: { description: The event was stored, content: { application/json: { schema: { $ref: '#/components/schemas/server.sent' } } } }
    problem:
      description: An error
      headers:
        Retry-After: { description: Seconds to wait before retrying. Sent with 429 and 503, schema: { type: integer, format: int64 } }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/problem' } }
  schemas:
    accountLink: { type: string, pattern: '^(join|setup|reset|email)=', description: The fragment of the link's URL }
    newPassword: { type: string, format: password, minLength: 15, maxLength: 256, description: Passwords that are easy to guess are rejected }
    wantsToken: { type: boolean, description: Return a token instead of setting the session cookie }
    deviceName: { type: string, description: The name in the list of devices. Defaults to one based on User-Agent }
    passkeyResponse:
      type: object
      required: [ceremony, credential]
      properties:
        ceremony: { type: string, description: As returned with the options }
        credential: { type: object, description: The result of PublicKeyCredential.toJSON() }
    passkeyInfo:
      type: object
      required: [id, name, created]
      properties:
        id: { type: string, description: The credential ID in base64url }
        name: { type: string }
        created: { type: integer, format: int64, description: Unix milliseconds }
        last_used: { type: integer, format: int64, description: Unix milliseconds }
    device:
      type: object
      required: [id, name, address, created, expires, current]
      properties:
        id: { type: string }
        name: { type: string }
        address: { type: string, description: The IP address at sign-in }
        created: { type: integer, format: int64, description: Unix milliseconds }
        expires: { type: integer, format: int64, description: Unix milliseconds }
        current: { type: boolean }
    admin.users:
      type: object
      required: [users]
      properties:
        users:
          type: array
          items:
            type: object
            required: [user, home, bots]
            properties:
              user: { type: string }
              name: { type: string, description: The display name }
              home: { type: string }
              administrator: { type: boolean }
              deactivated: { type: boolean }
              online: { type: boolean }
              last_seen: { type: string, format: date-time }
              bots: { type: integer, format: int64 }
              storage_bytes: { type: integer, format: int64, description: What counts toward their quota. Missing if unknown }
        next: { type: string, description: Missing on the last page }
        unreachable: { type: array, items: { type: string }, description: The regions whose rows may be missing }
    admin.rooms:
      type: object
      required: [rooms]
      properties:
        rooms:
          type: array
          items:
            type: object
            required: [id, name, member_count]
            properties:
              id: { $ref: '#/components/schemas/conv' }
              name: { type: string }
              member_count: { type: integer, format: int64 }
              owners: { type: array, maxItems: 10, items: { type: string } }
              bots: { type: array, items: { type: string }, description: The bots among these owners }
              zone: { type: string }
              public: { type: boolean }
              announcement: { type: boolean }
              archived: { type: boolean }
              default: { type: boolean }
        next: { type: string, description: Missing on the last page }
        unreachable: { type: array, items: { type: string }, description: The regions whose rows may be missing }
        incomplete: { type: boolean, description: "There are too many rooms to search them all, so those whose names don't begin with `query` may be missing" }
    admin.members:
      type: object
      required: [members]
      properties:
        members:
          type: array
          items:
            type: object
            required: [user, home, role]
            properties:
              user: { type: string }
              home: { type: string }
              role: { type: string, enum: [owner, member] }
              bot: { type: boolean }
        next: { type: string, description: Missing on the last page }
    admin.bans:
      type: object
      required: [bans]
      properties:
        bans:
          type: array
          items:
            type: object
            required: [user, by, time]
            properties:
              user: { type: string }
              by: { type: string, description: 'An owner, or `@admin`' }
              time: { type: string, format: date-time }
        next: { type: string, description: Missing on the last page }
    admin.reports:
      type: object
      required: [reports]
      properties:
        reports:
          type: array
          items:
            type: object
            required: [id, time, reporter, reason, room, message, author, content]
            properties:
              id: { type: string }
              time: { type: string, format: date-time }
              reporter: { type: string }
              reason: { type: string, enum: [spam, harassment, inappropriate, other] }
              room: { $ref: '#/components/schemas/conv' }
              room_name: { type: string }
              direct: { type: boolean, description: The conversation is a direct one }
              message: { $ref: '#/components/schemas/eventId' }
              author: { type: string }
              content: { type: string, enum: [available, deleted, unavailable, closed], description: Only an available message has the next five fields }
              sent: { type: string, format: date-time }
              text: { type: string, description: As it was when reported }
              files: { type: array, items: { type: object, properties: { name: { type: string }, type: { type: string }, size: { type: integer, format: int64 } } } }
              forwarded: { type: string, description: The author of the original message }
              edited: { type: boolean, description: The message has been edited since }
              encrypted: { type: boolean, description: 'The message is end-to-end encrypted, so `text` was supplied by the reporter and is unverified' }
              outcome: { type: string, enum: [dismissed, resolved, deleted] }
              bots: { type: array, items: { type: string }, description: The bots among the reporter and the author }
              resolved_by: { type: string }
              resolved_at: { type: string, format: date-time }
        next: { type: string, description: Missing on the last page }
    admin.bots:
      type: object
      required: [bots]
      properties:
        bots:
          type: array
          items:
            type: object
            required: [user, creator, created]
            properties:
              user: { type: string }
              creator: { type: string }
              access: { type: string, enum: [read, write], description: Missing for both }
              convs: { type: array, items: { $ref: '#/components/schemas/conv' } }
              created: { type: string, format: date-time }
        next: { type: string, description: Missing on the last page }
        unknown: { type: boolean, description: No region knows the user }
    admin.period:
      type: object
      required: [days]
      properties:
        room: { $ref: '#/components/schemas/conv' }
        name: { type: string, description: 'The name of the room, if known.' }
        days: { type: integer, format: int64, description: For how long messages are kept. 0 means forever. }
        starts: { type: string, format: date-time, description: Nothing is deleted until then. }
    admin.regions:
      type: object
      required: [regions]
      properties:
        regions:
          type: array
          items:
            type: object
            required: [region, problems]
            properties:
              region: { type: string }
              error: { type: string, description: Why the region didn't respond }
              problems: { type: array, items: { type: object, properties: { where: { type: string }, what: { type: string } } } }
              status: { type: object, description: The output of `parley status --json` in that region }
    admin.audit:
      type: object
      required: [entries]
      properties:
        entries:
          type: array
          items:
            type: object
            required: [id, time, region, node, who, role, from, action, request, outcome]
            properties:
              id: { type: string }
              time: { type: string, format: date-time }
              region: { type: string }
              node: { type: string }
              who: { type: string }
              role: { type: string, enum: [administrator, operator, user] }
              from: { type: string, description: The caller's address }
              action: { type: string, description: The command's path }
              request: { type: string, description: The first KiB of the request }
              outcome: { type: string, enum: [ok, failed, unknown] }
              error: { type: string }
        next: { type: string, description: Missing on the last page }
        unreachable: { type: array, items: { type: string }, description: "This region, if a shard is down and some `/undo` entries may be missing" }
    admin.location:
      type: object
      required: [user, home, status]
      properties:
        user: { type: string }
        home: { type: string }
        status: { type: string }
        since: { type: integer, format: int64, description: Unix milliseconds }
        nodes: { type: array, items: { type: string } }
        deactivated: { type: boolean }
    admin.pending:
      type: array
      description: The regions in which the change isn't in effect yet
      items:
        type: object
        required: [region, why]
        properties:
          region: { type: string }
          why: { type: string }
    admin.account:
      type: object
      properties:
        pending: { $ref: '#/components/schemas/admin.pending' }
        unknown: { type: boolean, description: No region knows the user }
        unchanged: { type: boolean, description: The user wasn't deactivated }
    admin.revocation:
      type: object
      properties:
        upto: { type: string, format: date-time, description: Later tokens are valid }
        pending: { $ref: '#/components/schemas/admin.pending' }
        unknown: { type: boolean, description: No region knows the user }
        remains:
          type: object
          description: What is left of a person's access
          properties:
            suspended_bots: { type: array, items: { type: string }, description: They keep their rooms until the user gives them new tokens }
            password: { type: boolean }
            passkeys: { type: integer, format: int64 }
            email: { type: boolean, description: The account has a recovery email address }
            admin: { type: boolean }
    admin.erasure:
      type: object
      required: [events]
      properties:
        events: { type: integer, format: int64, description: 'The messages that were deleted, or would be' }
        error: { type: string, description: 'Why a count is incomplete, or an erasure before an upgrade is finalized. Repeat it' }
        pending: { $ref: '#/components/schemas/admin.pending' }
    problem:
      type: object
      required: [title, status, detail, code]
      properties:
        title: { type: string }
        status: { type: integer, maximum: 599 }
        detail: { type: string, description: 'Which field is invalid, and why' }
        code: { type: string, description: A client protocol error code }
        field: { type: string, description: The form field that an error about an account belongs to }
        retry_ms: { $ref: '#/components/schemas/ms' }
        reason: { type: string, description: 'With the code `unavailable`, as in the `error` frame. Routes for accounts also have `busy`: the request had no effect and counts toward no limit on attempts, so repeat it after `retry_ms`' }
        text_id: { type: string, description: 'Identifies `detail` if it is a sentence for chat users, as in the `error` frame' }
        text_args: { type: object, additionalProperties: { type: string }, description: The values of that sentence's placeholders }
    # BEGIN generated: schemas
    botName: { type: string, pattern: '^[A-Za-z0-9._@-]{1,32}$' }
    id: { type: integer, minimum: 1, maximum: 9007199254740991, format: int64, description: 'A request ID. Must be unique among pending requests.' }
    count: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64 }
    ms: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64, description: 'A duration or a Unix timestamp, in milliseconds.' }
    limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
    conv: { type: string, pattern: '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$', description: 'A conversation ID. A room that is pinned to a zone has a UUIDv8. The version digit of an encrypted conversation is `c`, `d` or `e`.' }
    user: { type: string, pattern: '^[A-Za-z0-9._:@-]{1,64}$' }
    typedName: { type: string, minLength: 1, maxLength: 128, description: 'A username in any case or, with `display_names`, a display name. A service must use the exact case. Only users whom `find` can return match by display name. Other users match by their username as typed, in lowercase, or in any case if only one user has that spelling. An ambiguous name is a `bad_request`.' }
    typedNames: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/typedName' }, description: 'At most 20 of the names in a request can be something other than an exact username.' }
    displayNames: { type: boolean, default: false, description: 'A person has typed the names, so they may be display names too.' }
    users: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/user' } }
    region: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$' }
    origin: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}$', description: 'Identifies the commit log that accepted an event.' }
    eventId: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}/[1-9][0-9]{0,15}$', description: 'An event ID, as `origin/seq`.' }
    cursor: { type: string, pattern: '^([a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15})(,[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15}))*)?$', description: 'A reader''s position in a conversation, as up to 64 `origin:seq` pairs sorted by origin.' }
    key: { type: string, pattern: '^[ -~]{1,64}$', description: 'An idempotency key. Must be unique across all of a user''s devices. Reusing it in the same conversation with other content is a `conflict`.' }
    convKind: { type: string, enum: [dm, room] }
    signedRecord: { type: string, maxLength: 65536, pattern: '^[A-Za-z0-9_.-]+$', description: 'A JWS in compact form.' }
    code: { type: string, enum: [bad_frame, bad_request, unauthenticated, forbidden, not_found, conflict, too_large, rate_limited, unavailable, unsupported, internal] }
    fileId: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,40}$', description: 'The ID of an uploaded file.' }
    invitationToken: { type: string, maxLength: 128 }
    keepInvitations: { type: boolean, description: 'Keeps the invitations by which the user has joined. In a private room, they are revoked otherwise.' }
    keptField: { type: string, enum: [text, data, mentions] }
    text: { type: string, maxLength: 16384 }
    data: { type: string, maxLength: 87384, pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$', contentEncoding: base64, description: 'Up to 64 KiB of arbitrary binary data. It is opaque to the server. Webhooks use it for a layout, and encrypted conversations for the ciphertext.' }
    mentions: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/user' }, description: 'The users mentioned in the text, or `@room` for all members. `@active` is for the members who are active, and the server neither counts it nor notifies of it. The server corrects the case of usernames unless a service sent them, stores `@here` and `@channel` as `@room`, and ignores non-members. An edit replaces the list. The edit notifies nobody, and a message that was read stays read.' }
    inThread: { type: boolean, description: 'The reply stays in its thread. The room doesn''t show it.' }
    counter: { type: integer, minimum: 0, maximum: 65535, description: 'Orders events within the same millisecond.' }
    epoch: { type: integer, minimum: 0, maximum: 2047, description: 'Takes precedence over `ts` when sorting. Defaults to 0. A new epoch begins after events whose timestamps are far in the future.' }
    level: { type: string, enum: [all, mentions, none], description: 'Which messages trigger a notification.' }
    favourite: { type: boolean, description: 'Whether `conv` is a favorite.' }
    markedUnread: { type: boolean, description: 'Whether `conv` is marked as unread, regardless of the read mark. With `ref`, clients open the conversation at that message.' }
    newLevel: { type: string, enum: [all, mentions, none, default, ''], description: 'Which messages trigger a notification. `default` or an empty string resets the level.' }
    email: { type: string, maxLength: 254, pattern: '^$|^[^\s@]+@[^\s@]+$', description: 'The address for digests of unread messages. An empty string turns them off. Each request with an address emails a new code.' }
    emailCode: { type: string, pattern: '^[0-9]{6}$', description: 'The confirmation code that was emailed to the address. It is valid for an hour.' }
    endpoint: { type: string, maxLength: 2048, pattern: '^https?://', description: 'The URL of a push service.' }
    roomOnly: { type: boolean, description: 'Replies that stay in their thread remain unread.' }
    heartbeatInterval: { type: integer, minimum: 15000, maximum: 600000 }
    digest: { type: string, maxLength: 64, description: 'Identifies the content of a response, apart from its `re`. It is valid on any node.' }
    client.activity:
      type: object
      required: [t, id]
      properties:
        t: { const: activity }
        id: { $ref: '#/components/schemas/id' }
        kind: { type: string, enum: [mention, reply, reaction], description: 'List only items of this kind. Without it, a reply that mentions the user is listed only as a `mention`.' }
        unread: { type: boolean, default: false, description: 'List only unread items.' }
        after: { type: string, maxLength: 128, description: 'The `next` value from the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
    client.block:
      type: object
      description: 'Nothing that they or their bots send notifies this user, in any conversation.'
      required: [t, id, conv]
      properties:
        t: { const: block }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.unblock:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: unblock }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.blocks:
      type: object
      description: 'Unlike `list`, it also covers the direct conversations that the user has hidden.'
      required: [t, id]
      properties:
        t: { const: blocks }
        id: { $ref: '#/components/schemas/id' }
    client.add_bot:
      type: object
      required: [t, id, name]
      properties:
        t: { const: add_bot }
        id: { $ref: '#/components/schemas/id' }
        name: { $ref: '#/components/schemas/botName' }
        convs: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/conv' }, description: 'Rooms that the user owns. The bot is added to these rooms and cannot access any others.' }
        access: { type: string, enum: [read, write], description: 'Defaults to both read and write access.' }
        adopt: { $ref: '#/components/schemas/user', description: 'A bot whose creator has left the rooms in `convs`. The new bot replaces it in those rooms and inherits its profile and, by default, its access.' }
    client.list_bots:
      type: object
      required: [t, id]
      properties:
        t: { const: list_bots }
        id: { $ref: '#/components/schemas/id' }
    client.remove_bot:
      type: object
      required: [t, id, name]
      properties:
        t: { const: remove_bot }
        id: { $ref: '#/components/schemas/id' }
        name: { $ref: '#/components/schemas/botName' }
    client.renew_bot:
      type: object
      required: [t, id, name]
      properties:
        t: { const: renew_bot }
        id: { $ref: '#/components/schemas/id' }
        name: { $ref: '#/components/schemas/botName' }
    client.signal:
      type: object
      required: [t, id, conv, payload]
      properties:
        t: { const: signal }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        to: { type: string, maxLength: 64, description: 'The one session that receives it. By default, all other sessions of both users do. A session''s ID changes when its client reconnects.' }
        payload: { type: string, minLength: 1, maxLength: 32768, description: 'The server neither reads nor stores it. A signal that waits 3 s for a link between regions is dropped.' }
    client.call:
      type: object
      description: 'The events have the keys `call/ID/start`, `call/ID/answer` and `call/ID/end`, and only the first report for each key is recorded. A repeated report gets `ok`. A missed call counts as unread. Blocks and deactivation apply as they do to messages, and bots can''t take part. Calls are exported, retained and erased like messages, but cannot be edited or found by search.'
      required: [t, id, conv, call, state]
      properties:
        t: { const: call }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        call: { type: string, pattern: '^[A-Za-z0-9_-]{1,48}$', description: 'The ID that the caller has chosen.' }
        state: { type: string, enum: [started, answered, missed, declined, ended] }
        video: { type: boolean }
        seconds: { type: integer, minimum: 0, maximum: 604800, description: 'The duration, with `ended`.' }
        reports_answer: { type: boolean, description: 'With `started`: the server records a missed call unless `answered` or an end follows within 75 s. It records none if the node stops too.' }
    client.ice:
      type: object
      required: [t, id]
      properties:
        t: { const: ice }
        id: { $ref: '#/components/schemas/id' }
    client.create:
      type: object
      required: [t, id, kind, members]
      properties:
        t: { const: create }
        id: { $ref: '#/components/schemas/id' }
        kind: { type: string, enum: [dm, room, group], description: 'A group has 2 to 8 other `members`, and no name, zone, settings or encryption. It needs no key.' }
        name: { type: string, maxLength: 256, description: 'A name can''t consist only of invisible characters.' }
        members: { type: array, maxItems: 200, items: { $ref: '#/components/schemas/typedName' }, description: 'The other members. The sender is always added.' }
        key: { $ref: '#/components/schemas/key', description: 'Makes the request idempotent for the same user and `zone`. Reusing the key of a room that everyone has left is `forbidden`.' }
        zone: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$', description: 'Permanently pins the room to one of the `zones` in `welcome`. A standby outside the zone does not list the room, and responds to requests for it with `unavailable`.' }
        public: { type: boolean, description: 'Everyone can find and join the room.' }
        announcement: { type: boolean, description: 'Only owners can post.' }
        encrypted: { type: boolean, description: 'Permanently turns on end-to-end encryption for the conversation. A room then needs an idempotency key, which determines its ID.' }
        display_names: { $ref: '#/components/schemas/displayNames' }
    client.info:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: info }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.list:
      type: object
      required: [t, id]
      properties:
        t: { const: list }
        id: { $ref: '#/components/schemas/id' }
        after: { $ref: '#/components/schemas/conv', description: 'The last conversation on the previous page. On one connection, the list keeps its initial order and returns every conversation that existed then, possibly twice. On a new connection, naming a conversation that the user has left restarts the list.' }
        limit: { $ref: '#/components/schemas/limit' }
        partial: { type: boolean, description: 'Return an incomplete list instead of an error while a part of the region is unavailable.' }
    client.add_records:
      type: object
      required: [t, id, records]
      properties:
        t: { const: add_records }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv', description: 'Omit it for the user''s own set.' }
        records: { type: array, minItems: 1, maxItems: 100, items: { $ref: '#/components/schemas/signedRecord' }, description: 'Up to 192 KiB in all.' }
        replace: { type: boolean, description: 'Uses the reserve of the user''s set, if the records don''t fit otherwise. Not with `conv`.' }
    client.records:
      type: object
      required: [t, id, sets]
      properties:
        t: { const: records }
        id: { $ref: '#/components/schemas/id' }
        sets: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/recordQuery' } }
        watch: { type: boolean, description: 'Subscribes the session to the next `records_changed` of each set.' }
    client.file:
      type: object
      required: [t, id, conv, file]
      properties:
        t: { const: file }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        file: { $ref: '#/components/schemas/fileId' }
    client.history:
      type: object
      description: 'A page holds at most 256 KiB besides its `authors`, unless a single message and its edit are larger. During an outage, a page that already has events waits 1 s for the database, or 2 s for another region, and then ends early. A page without events waits up to 10 s. A session processes 8 reads at a time, and its messages wait only if more than 32 reads are unanswered.'
      required: [t, id, conv]
      properties:
        t: { const: history }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        before: { $ref: '#/components/schemas/eventId', description: 'Page backward from this event. Without `before` and `after`, the page ends at the newest event.' }
        after: { $ref: '#/components/schemas/cursor', description: 'Page forward from this cursor. An empty cursor starts at the oldest event.' }
        limit: { $ref: '#/components/schemas/limit' }
        thread: { $ref: '#/components/schemas/eventId', description: 'Return only the thread that contains this event. `dup` events are resolved to the copy that remains. If older replies are unavailable, paging backward still returns the recent ones.' }
        message: { $ref: '#/components/schemas/eventId', description: 'Return only this message, with its latest text. The page is empty if it was deleted. If the message can''t be read right now, the request fails with `unavailable`.' }
        current: { type: boolean, description: 'Page by messages in their current state. `limit` then counts messages and notices, and each comes with its latest edit and its standing reactions. References name the copy that remains of a duplicate. A deleted message is left out, unless it still has replies or has only just been deleted. It then has no content.' }
        room_only: { type: boolean, description: 'With `current`, leave out the replies that stay in their threads.' }
        since: { $ref: '#/components/schemas/eventId', description: 'With `current`, page forward from this event, which isn''t included.' }
        around: { $ref: '#/components/schemas/eventId', description: 'With `current`, return the messages on both sides of this one, and itself unless it is left out.' }
        reactions: { $ref: '#/components/schemas/eventId', description: 'With `current`, return only the standing reactions to this message. Page backward with `before`.' }
        local_only: { type: boolean, description: 'Page backward through only what this region can read by itself. During an outage, this is the only way to reach a message that arrived late and sorts before an unavailable one. The page may have holes, and `more` says nothing about the messages that are left out.' }
        totals_only: { type: boolean, description: 'With `reactions`, return the message''s `reaction_totals` instead of events.' }
    client.invite:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: invite }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        uses: { type: integer, minimum: 1, maximum: 100000, default: 100, description: 'The maximum number of users who can join, across all regions.' }
        expires: { $ref: '#/components/schemas/ms', description: 'When the invitation expires, in Unix milliseconds, at most a year from now. Defaults to seven days from now.' }
    client.invitations:
      type: object
      description: 'Owners get all invitations to the room, and other members get their own.'
      required: [t, id, conv]
      properties:
        t: { const: invitations }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.uninvite:
      type: object
      description: 'Owners can revoke any invitation to the room, and other members their own. Fails with `unavailable` while the home region of the invitation''s creator is unreachable.'
      required: [t, id, conv, token]
      properties:
        t: { const: uninvite }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        token: { $ref: '#/components/schemas/invitationToken' }
    client.join:
      type: object
      description: 'The response arrives once the user''s own region has the room. It is `unavailable` if that takes over a minute, if the user is removed meanwhile, or while the home region of the invitation''s creator, which counts the uses, is unreachable. Users who join at the same time share one `join` event, whose `from` is the creator, so joining a large room can take up to 2 s. Each node admits about 2,500 users per second by one invitation. A user who was removed from a private room gets `forbidden`, unless the invitation was created after the removal.'
      required: [t, id, invitation]
      properties:
        t: { const: join }
        id: { $ref: '#/components/schemas/id' }
        invitation: { $ref: '#/components/schemas/invitationToken', description: 'The invitation token.' }
    client.send:
      type: object
      description: 'A member who can''t post, because of a room''s settings or a block, can''t use other events as messages. Their deletion is `forbidden` if it has `text`, `data` or `mentions`, or if its target is already deleted. A retry with the same `key` still succeeds. Their reaction is `forbidden` if it has `data`, `mentions`, or over 64 bytes of `text`. An encrypted room allows `data`. During an outage, editing or deleting a message that the region is still copying fails with `unavailable`.'
      required: [t, id, conv, key]
      properties:
        t: { const: send }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        key: { $ref: '#/components/schemas/key' }
        kind: { type: string, enum: [message, edit, delete, reaction], default: message }
        text: { $ref: '#/components/schemas/text' }
        data: { $ref: '#/components/schemas/data' }
        ref: { $ref: '#/components/schemas/eventId', description: 'The message to reply to, or the event that an edit, deletion or reaction applies to.' }
        thread: { $ref: '#/components/schemas/eventId', description: 'The `thread` of the event in `ref`, if it has one. The server needs it for events from before its region had the conversation.' }
        mentions: { $ref: '#/components/schemas/mentions' }
        in_thread: { $ref: '#/components/schemas/inThread' }
        files: { type: array, maxItems: 10, items: { $ref: '#/components/schemas/uploadedFile' }, description: 'Uploaded files to attach to the message.' }
        forward: { $ref: '#/components/schemas/original' }
        keep: { type: array, items: { $ref: '#/components/schemas/keptField' }, description: 'For an edit: which of `text`, `data` and `mentions` keep their current value. An edit replaces the others. It has no effect in an encrypted conversation.' }
    client.report:
      type: object
      description: 'Repeating a report has no effect while it is open. Any member except a bot can report someone else''s message, even in a direct conversation.'
      required: [t, id, conv, ref, reason]
      properties:
        t: { const: report }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
        reason: { type: string, enum: [spam, harassment, inappropriate, other] }
        text: { type: string, maxLength: 16384, description: 'What the reporter has decrypted. Only in an encrypted conversation.' }
    client.ban:
      type: object
      required: [t, id, conv, user]
      properties:
        t: { const: ban }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        user: { $ref: '#/components/schemas/user' }
        keep_invitations: { $ref: '#/components/schemas/keepInvitations' }
    client.unban:
      type: object
      required: [t, id, conv, user]
      properties:
        t: { const: unban }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        user: { $ref: '#/components/schemas/user' }
    client.bans:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: bans }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/user', description: 'The last user on the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
    client.notify:
      type: object
      required: [t, id]
      properties:
        t: { const: notify }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv', description: 'The conversation that the level applies to. If omitted, the level becomes the default for conversations without their own.' }
        level: { $ref: '#/components/schemas/newLevel' }
        favourite: { $ref: '#/components/schemas/favourite' }
        marked_unread: { $ref: '#/components/schemas/markedUnread' }
        quiet: { $ref: '#/components/schemas/quietHours', description: 'Set to null or an empty object to turn off quiet hours.' }
        email: { $ref: '#/components/schemas/email' }
        email_code: { $ref: '#/components/schemas/emailCode' }
        ref: { $ref: '#/components/schemas/eventId', description: 'The first unread message with `marked_unread`, or the message that `saved` applies to.' }
        saved: { type: boolean, description: 'Whether `ref` is one of the user''s saved messages. A user can save 500 messages. Only the ID is stored, so read the message with `history`.' }
    client.pin:
      type: object
      required: [t, id, conv, ref]
      properties:
        t: { const: pin }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    client.unpin:
      type: object
      required: [t, id, conv, ref]
      properties:
        t: { const: unpin }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    client.pins:
      type: object
      description: 'The page has the pinned messages with their latest text, most recently pinned first.'
      required: [t, id, conv]
      properties:
        t: { const: pins }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/eventId', description: 'The last message on the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
        skip_unavailable: { type: boolean, description: 'Leave out the messages that can''t be read right now, and list them in `skipped`. Otherwise the page ends before the first of them.' }
    client.watch:
      type: object
      required: [t, id, users]
      properties:
        t: { const: watch }
        id: { $ref: '#/components/schemas/id' }
        users: { $ref: '#/components/schemas/users' }
    client.unwatch:
      type: object
      required: [t, id, users]
      properties:
        t: { const: unwatch }
        id: { $ref: '#/components/schemas/id' }
        users: { $ref: '#/components/schemas/users' }
    client.typing:
      type: object
      description: 'Relayed at most once a second, in conversations of up to 100 members. A busy node holds it for up to 250 ms, and drops it if the user sends their message meanwhile.'
      required: [t, conv]
      properties:
        t: { const: typing }
        conv: { $ref: '#/components/schemas/conv' }
    client.profile:
      type: object
      required: [t, id]
      properties:
        t: { const: profile }
        id: { $ref: '#/components/schemas/id' }
        name: { type: string, maxLength: 128, description: 'The display name. Omit it to keep the current name, or send an empty string to remove it. A name can''t consist only of invisible characters.' }
        picture: { type: string, maxLength: 32768, description: 'A PNG, JPEG, GIF or WebP image as a data URL. An empty string removes the image. The image can have up to 2,048 pixels per side, and a JPEG up to 64 scans.' }
        status: { type: string, maxLength: 400, description: 'One line of text. An empty string removes the status.' }
        status_until: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64, description: 'With `status`, when it expires, in Unix milliseconds. At most 10 years ahead.' }
        time_zone: { type: string, maxLength: 64, description: 'An IANA time zone, such as `Europe/Berlin`. An empty string removes it.' }
        hide_time: { type: boolean, description: 'While true, the time zone is removed and new ones are ignored.' }
    client.users:
      type: object
      required: [t, id, users]
      properties:
        t: { const: users }
        id: { $ref: '#/components/schemas/id' }
        users: { $ref: '#/components/schemas/users' }
    client.find:
      type: object
      description: 'Omits deactivated users, and erased users until they set a profile again. If only contacts can be found, they are taken from up to 1,000 matches per shard. An exact username comes first.'
      required: [t, id, text]
      properties:
        t: { const: find }
        id: { $ref: '#/components/schemas/id' }
        text: { type: string, maxLength: 128, description: 'Each word must match the start of a word in a display name or username. A word of three or more letters can match anywhere. Case and accents are ignored.' }
        limit: { type: integer, minimum: 1, maximum: 50, default: 50 }
        conv: { $ref: '#/components/schemas/conv', description: 'Search the members of this conversation, whatever `users.directory` is. The user''s own region answers, so this works while other regions are unreachable. The sender must be a member, and can''t be a participant or a bot with a limited token. In a room with over 1,000 members, the server checks at most 1,000 matching users, whether or not they are members.' }
    client.push:
      type: object
      required: [t, id, subscription]
      properties:
        t: { const: push }
        id: { $ref: '#/components/schemas/id' }
        subscription: { $ref: '#/components/schemas/pushSubscription' }
        secret: { type: string, minLength: 22, maxLength: 128, description: 'A random string with which the service worker maintains the subscription without a token. It is valid as long as the subscription is.' }
    client.unpush:
      type: object
      required: [t, id, endpoint]
      properties:
        t: { const: unpush }
        id: { $ref: '#/components/schemas/id' }
        endpoint: { $ref: '#/components/schemas/endpoint' }
    client.mark:
      type: object
      required: [t, conv, upto]
      properties:
        t: { const: mark }
        conv: { $ref: '#/components/schemas/conv' }
        upto: { $ref: '#/components/schemas/cursor', description: 'The read mark only moves forward, and never past the events that the user''s region has. During a failover or a recovery, the region may lack events that the client has.' }
        room_only: { $ref: '#/components/schemas/roomOnly', description: 'Replies that stay in their thread remain unread. A client that hides them from the room must set it.' }
    client.room_bots:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: room_bots }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/user', description: 'The `next` of the previous page.' }
    client.revoke_bot:
      type: object
      required: [t, id, conv, user]
      properties:
        t: { const: revoke_bot }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        user: { $ref: '#/components/schemas/user', description: 'The bot''s username.' }
    client.rooms:
      type: object
      description: 'Omits rooms whose zone excludes the user''s region. Also omits rooms that exist only in an unreachable region, and empty rooms that once had a member in such a region, which may know of later changes.'
      required: [t, id]
      properties:
        t: { const: rooms }
        id: { $ref: '#/components/schemas/id' }
        query: { type: string, maxLength: 200, description: 'Words that must all occur in the name or topic. Case, accents and a leading `#` are ignored.' }
        after: { type: string, maxLength: 8192, description: 'The `next` of the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
    client.join_room:
      type: object
      description: 'Anyone can join an archived room to read it. Joining a room that `rooms` omits because of an unreachable region fails with `unavailable`. As with `join`, the response is also `unavailable` if the join has succeeded, but the room can''t be announced within a minute.'
      required: [t, id, conv]
      properties:
        t: { const: join_room }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.configure:
      type: object
      description: 'Set at least one of `public`, `announcement` and `archived`.'
      required: [t, id, conv]
      properties:
        t: { const: configure }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        public: { type: boolean, description: 'Everyone can find and join the room. Public rooms that aren''t archived need distinct names, ignoring case, accents, spacing and characters that look alike (Unicode TR39). Only regions that respond within 2 s are checked, and up to 50,000 public rooms per shard, so duplicates are possible.' }
        announcement: { type: boolean, description: 'Only owners can post.' }
        archived: { type: boolean, description: 'The room is read-only.' }
    client.delete_room:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: delete_room }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.members:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: members }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/user', description: 'The last user on the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
    client.add:
      type: object
      description: 'Adding a user who has never signed in fails with `not_found`. Adding a deactivated user, or a user outside the zone that the room is pinned to, is `forbidden`.'
      required: [t, id, conv, users]
      properties:
        t: { const: add }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/typedNames' }
        display_names: { $ref: '#/components/schemas/displayNames' }
    client.remove:
      type: object
      description: 'Name yourself to leave a room, which is idempotent, or to hide a direct conversation. If only bots own a room, any person in it can remove a bot. When its last member leaves, a private room closes. A public room stays open, and the next user to join becomes its owner.'
      required: [t, id, conv, users]
      properties:
        t: { const: remove }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/users' }
        keep_invitations: { $ref: '#/components/schemas/keepInvitations' }
    client.role:
      type: object
      description: 'The last owner can''t step down. If that owner leaves or is deactivated, the person who has been in the room longest takes over, unless they are deactivated or joined after the room was archived. A `role` event announces the new owner. If two owners leave at the same time in different regions, only `members` shows the change.'
      required: [t, id, conv, users, role]
      properties:
        t: { const: role }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/users' }
        role: { type: string, enum: [owner, member] }
    client.rename:
      type: object
      required: [t, id, conv, name]
      properties:
        t: { const: rename }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        name: { type: string, maxLength: 256, description: 'An empty string removes the name.' }
    client.topic:
      type: object
      required: [t, id, conv, topic]
      properties:
        t: { const: topic }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        topic: { type: string, maxLength: 1024, description: 'An empty string removes the topic.' }
    client.search:
      type: object
      description: 'Ignores case and accents, and needs no spaces in Chinese, Japanese, Korean and Thai. Reflects new and deleted messages within a second. Fails with `unsupported` if search is disabled, and with `unavailable` if the index is unusable.'
      required: [t, id, query]
      properties:
        t: { const: search }
        id: { $ref: '#/components/schemas/id' }
        query: { type: string, maxLength: 512, description: 'Words, "quoted phrases" and the filters from:, in:, before:, after:, on: and has:. Up to 50 words. Curly quotes and guillemets also enclose a phrase. `before:` and `after:` also take a time, such as 2026-12-24T18:00:00+01:00. `from:me` is the user who searches, unless a contact has that name. Invisible characters are ignored, digits match in any script, and Arabic matches with or without the prefixes ال, و, بال, كال, فال and لل.' }
        conv: { $ref: '#/components/schemas/conv', description: 'Search only this conversation.' }
        order: { type: string, enum: [newest, best], default: newest, description: '`best` ranks the latest 10,000 matches by word frequency and adjacency.' }
        after: { type: string, maxLength: 128, description: 'The `after` value from the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
        time_zone: { type: string, maxLength: 64, default: UTC, description: 'The time zone of the days in `query`, as an IANA name or an offset such as +01:00.' }
    client.hello:
      type: object
      required: [t, id, token]
      properties:
        t: { const: hello }
        id: { $ref: '#/components/schemas/id' }
        token: { type: string, minLength: 1, maxLength: 16384, description: 'A later `hello` with the token of another user is `forbidden`.' }
        device: { type: string, maxLength: 128 }
        cursors: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/cursor' }, description: 'List the most recently active conversations first. If a cursor is ahead of the region, delivery resumes after the cursor.' }
        merge_marks: { type: boolean, description: 'The client supports `others` in `mark` frames.' }
        requests_only: { type: boolean, description: 'The session only handles requests. It receives no events, read marks or typing indicators. It also receives no signals, does not count as online, and can start during a partial outage without `partial`.' }
        partial: { type: boolean, description: 'The client supports `incomplete` in `welcome` and `outage` frames. Other clients cannot sign in while a part of the region is unavailable.' }
        calls: { type: boolean, description: 'The client wants `signal` frames.' }
        listening_ms: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64, description: 'For how long the client has wanted to be connected without a break, while its device was awake and online. Messages that it missed in that time count as late in SLO reports.' }
        progress: { type: boolean, description: 'The client wants `progress` frames.' }
        no_room_receipts: { type: boolean, description: 'The client declines other members'' read marks in rooms and groups. It still receives its user''s own marks, and those of one-to-one conversations.' }
        heartbeat_ms: { $ref: '#/components/schemas/heartbeatInterval', description: 'Asks for a `heartbeat` frame at least this often, in milliseconds.' }
    client.ping:
      type: object
      required: [t, id]
      properties:
        t: { const: ping }
        id: { $ref: '#/components/schemas/id' }
        rtt: { type: object, propertyNames: { $ref: '#/components/schemas/region' }, additionalProperties: { type: number, minimum: 0 }, description: 'The round trip that the client measured to each region, in milliseconds.' }
        away: { type: boolean, description: 'The user is not active on this client.' }
        waits: { type: array, maxItems: 100, items: { $ref: '#/components/schemas/wait' }, description: 'The waits of messages that were acknowledged late, and are not reported yet.' }
        heartbeat_ms: { $ref: '#/components/schemas/heartbeatInterval', description: 'Changes the interval that `hello` has asked for. If omitted, the interval stays as it is.' }
    client.sync:
      type: object
      description: 'Each part is a request with its own `id`, limits and response, as if it had been sent alone.'
      required: [t, id]
      properties:
        t: { const: sync }
        id: { $ref: '#/components/schemas/id' }
        watch: { $ref: '#/components/schemas/client.watch', description: 'Users who share no conversation with this user are skipped, and listed in `synced`.' }
        threads: { $ref: '#/components/schemas/client.threads' }
        activity: { $ref: '#/components/schemas/client.activity' }
        notify: { $ref: '#/components/schemas/client.notify', description: 'It only reads the settings, so it has no field but `id`.' }
        pins: { $ref: '#/components/schemas/client.pins' }
        users: { $ref: '#/components/schemas/client.users' }
        blocks: { $ref: '#/components/schemas/client.blocks' }
        known: { type: array, maxItems: 16, items: { $ref: '#/components/schemas/digest' }, description: 'The digests of earlier responses that the client still has.' }
    client.thread:
      type: object
      description: 'The user''s state is private. It is kept for their 500 most recently active threads in a conversation, and may be dropped once the root and all replies are deleted or have expired.'
      required: [t, id, conv, root]
      properties:
        t: { const: thread }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId', description: 'Any event in the thread.' }
        follow: { type: boolean, description: 'Whether the user follows the thread. Omit it to keep the setting. A user who chooses to follow starts with nothing unread. Wait for the response before you change the setting back.' }
        upto: { $ref: '#/components/schemas/cursor', description: 'How far the user has read the thread. A mention in the room that this cursor covers no longer counts in `unread.mentions`. Use that for a mention that the user has seen while earlier unread messages hold back their read mark.' }
    client.threads:
      type: object
      description: 'Lists the threads by their latest reply, and up to 2,000 from each shard. If a thread''s latest reply is from before the user''s region had the conversation, the thread sorts by the time at which the region got the conversation.'
      required: [t, id]
      properties:
        t: { const: threads }
        id: { $ref: '#/components/schemas/id' }
        unread: { type: boolean, description: 'List only threads with unread replies.' }
        after: { type: string, maxLength: 256, description: 'The `next` of the previous page.' }
        limit: { $ref: '#/components/schemas/limit' }
    server.activity:
      type: object
      required: [t, items]
      properties:
        t: { const: activity }
        items: { type: array, items: { $ref: '#/components/schemas/activityItem' }, description: 'The latest first. A late event sorts by its `ts`, so it can appear on any page. Deleted and expired content is left out, as are conversations that the user has left, and events from blocked users and their bots. `@room` counts from when the user joined, and not in replies that stay in their thread.' }
        next: { type: string, description: 'Pass this value as `after` to get the next page. Any page can be short or empty.' }
        incomplete: { type: boolean, description: 'Items may be missing because a part of the region or its database is unavailable, or older messages are still being copied or indexed.' }
    server.blocks:
      type: object
      required: [t, users]
      properties:
        t: { const: blocks }
        users: { type: array, items: { $ref: '#/components/schemas/user' }, description: 'Sorted by username. A client must not alert its user to events from these users or their bots.' }
        incomplete: { type: boolean, description: 'Users may be missing because a part of the region is unavailable.' }
    server.bot:
      type: object
      required: [t, name, user, created]
      properties:
        t: { const: bot }
        name: { $ref: '#/components/schemas/botName' }
        user: { $ref: '#/components/schemas/user', description: 'The bot''s username, as `creator:name`.' }
        token: { type: string, description: 'Only included in the response to `add_bot` or `renew_bot`.' }
        convs: { type: array, items: { $ref: '#/components/schemas/conv' }, description: 'The conversations that the token is limited to.' }
        access: { type: string, enum: [read, write], description: 'Omitted for both.' }
        created: { $ref: '#/components/schemas/ms', description: 'When the bot was created, in Unix milliseconds.' }
        shared: { type: boolean, description: 'In the response to `room_bots`, which omits `convs`: the token is not limited to this room.' }
        suspended: { type: boolean, description: 'The token ended when the creator was signed out everywhere. `renew_bot` issues a new one.' }
    server.bots:
      type: object
      required: [t, bots]
      properties:
        t: { const: bots }
        bots: { type: array, items: { $ref: '#/components/schemas/server.bot' } }
        next: { $ref: '#/components/schemas/user', description: 'The `after` for the next page of `room_bots`. Even an empty page can have one.' }
    server.signal:
      type: object
      required: [t, conv, from, session, payload]
      properties:
        t: { const: signal }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
        session: { type: string, description: 'The sender''s session.' }
        to: { type: string, description: 'This session, if the signal is for it alone.' }
        payload: { type: string }
    server.ice:
      type: object
      required: [t, servers]
      properties:
        t: { const: ice }
        servers: { type: array, items: { $ref: '#/components/schemas/iceServer' }, description: 'Empty if the region has no relay.' }
        relay_only: { type: boolean, description: 'The operator wants all connections to use the relay.' }
        expires: { $ref: '#/components/schemas/ms', description: 'When the credentials expire, in Unix milliseconds. Omitted without servers.' }
    server.conversation:
      type: object
      required: [t, id, kind, name, member_count, head, read]
      properties:
        t: { const: conversation }
        id: { $ref: '#/components/schemas/conv' }
        kind: { $ref: '#/components/schemas/convKind' }
        name: { type: string }
        topic: { type: string, description: 'The room''s topic.' }
        zone: { type: string, description: 'The zone that the room is pinned to. Only regions in that zone store the room.' }
        public: { type: boolean, description: 'Everyone can find and join the room.' }
        announcement: { type: boolean, description: 'Only owners can post.' }
        archived: { type: boolean, description: 'The room is read-only.' }
        encrypted: { type: boolean, description: 'It is end-to-end encrypted.' }
        direct: { type: boolean, description: 'It is the encrypted direct conversation of its `members`, although its `kind` is `room`. Its `name` is for clients that do not know this field.' }
        members: { type: array, items: { $ref: '#/components/schemas/member' }, description: 'Only for a direct conversation or group.' }
        member_count: { $ref: '#/components/schemas/count' }
        head: { $ref: '#/components/schemas/cursor', description: 'Live events continue after this cursor.' }
        read: { $ref: '#/components/schemas/cursor', description: 'How far the user has read. For a new member, all earlier events count as read.' }
        retention_days: { type: integer, minimum: 1, format: int64, description: 'For how many days messages are kept. Absent for forever.' }
        expired_before: { type: integer, format: int64, description: 'Unix milliseconds. Earlier messages have expired: hide them, and delete cached copies. The announcement of a new conversation has neither this field nor `retention_days`.' }
        last: { $ref: '#/components/schemas/server.event', description: 'The latest event, for a list of conversations, with the text and data of its latest edit. A call appears as a `message` with a text such as "Missed voice call", but keeps its `kind` in an encrypted conversation.' }
        last_in_room: { $ref: '#/components/schemas/server.event', description: 'The latest event that the room shows, if `last` stays in its thread.' }
        role: { type: string, description: 'The user''s role in the room, `owner` or `member`.' }
        blocked: { type: boolean, description: 'The user has blocked the other user in this direct conversation.' }
        unread: { $ref: '#/components/schemas/unread' }
        group: { type: boolean, description: 'It is the direct conversation of its three to nine `members`, although its `kind` is `room`. Its `name` is empty, so derive a title from the members.' }
        last_message: { $ref: '#/components/schemas/server.event', description: 'The latest message that isn''t deleted and doesn''t stay in a thread, with its latest edit. After a deletion it is missing if only the database has the message before. A `welcome` omits it if it is the same as `last`. If only another region has it, a `welcome` omits it too, and `list` and `info` wait up to 1 s for that region.' }
        hidden_upto: { $ref: '#/components/schemas/cursor', description: 'The user has hidden this direct conversation, so lists omit it. It has no new messages up to this cursor. Any message or call that this cursor doesn''t cover brings it back, even a late one that sorts earlier.' }
    server.conversations:
      type: object
      required: [t, conversations, more]
      properties:
        t: { const: conversations }
        conversations: { type: array, items: { $ref: '#/components/schemas/server.conversation' } }
        more: { type: boolean }
        incomplete: { type: boolean, description: 'Conversations may be missing, because a part of the region is unavailable.' }
    server.records:
      type: object
      required: [t, sets]
      properties:
        t: { const: records }
        sets: { type: array, items: { $ref: '#/components/schemas/recordSet' }, description: 'One for each requested set, in the same order.' }
    server.records_changed:
      type: object
      required: [t]
      properties:
        t: { const: records_changed }
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
    server.error:
      type: object
      required: [t, code, message]
      properties:
        t: { const: error }
        conv: { $ref: '#/components/schemas/conv' }
        code: { $ref: '#/components/schemas/code' }
        message: { type: string }
        retry_ms: { $ref: '#/components/schemas/ms', description: 'How long to wait before retrying after `rate_limited` or `unavailable`. In response to `hello`, it is this client''s turn among those that are reconnecting.' }
        reason: { type: string, description: 'With `unavailable`, says that this attempt had no effect, and that other requests may still work. `history` means that it needs an old message from a region or a database that isn''t responding. `name` means that it has a name that only an unreachable region could confirm, and `message` has that name in double quotes. Ignore other values.' }
        text_id: { type: string, description: 'Identifies `message` if it is a sentence for chat users, so that a client can translate it. Show `message` if the ID is missing or unknown.' }
        text_args: { type: object, propertyNames: { type: string }, additionalProperties: { type: string }, description: 'The values of the placeholders in the sentence that `text_id` identifies, by name.' }
    server.page:
      type: object
      required: [t, conv, events, more]
      properties:
        t: { const: page }
        conv: { $ref: '#/components/schemas/conv' }
        events: { type: array, items: { $ref: '#/components/schemas/server.event' } }
        more: { type: boolean, description: 'If false, the page reaches every head that was announced on this connection. A region that cannot provide that responds with `unavailable`.' }
        threads: { type: array, items: { $ref: '#/components/schemas/server.thread' }, description: 'The threads of the events that have replies, or the thread that `history` selected.' }
        current: { type: boolean, description: 'The page has messages in their current state, as `history` requested.' }
        newer: { type: boolean, description: 'With `around`, there are messages after the page. `more` is about those before it.' }
        more_reactions: { type: array, items: { $ref: '#/components/schemas/eventId' }, description: 'The messages that have older reactions than those in the page. Request them with `reactions`.' }
        authors: { type: array, items: { $ref: '#/components/schemas/author' }, description: 'In a participant''s `history`, up to 200 of the users in the events'' `from`, including former members. A user whose profile can''t be read right now is left out. Keep the name that you have for that user. A deactivated user keeps their name.' }
        older_unavailable: { type: boolean, description: 'The messages before this page can''t be read right now, because another region or the database isn''t responding. `more` is true, so request them again later.' }
        newer_unavailable: { type: boolean, description: 'Like `older_unavailable`, for the messages after a forward page or a page with `around`. The newest page may still be available.' }
        skipped: { type: array, items: { $ref: '#/components/schemas/eventId' }, description: 'With `skip_unavailable` in `pins`, the pinned messages that can''t be read right now.' }
        reaction_totals: { type: array, items: { $ref: '#/components/schemas/reactionTotals' }, description: 'The totals of the messages in `more_reactions`, except in encrypted conversations. Totals that take too long to count or don''t fit are left out. Request them with `totals_only`. A message with over 20,000 reactions has no totals.' }
    server.gap:
      type: object
      required: [t, conv, head]
      properties:
        t: { const: gap }
        conv: { $ref: '#/components/schemas/conv' }
        head: { $ref: '#/components/schemas/cursor', description: 'Live delivery resumes after this cursor, which is never below the client''s own.' }
        unavailable: { type: boolean, description: 'The next missed event can''t be read right now, because another region or the database isn''t responding. The newest page may still be available.' }
    server.invitation:
      type: object
      required: [t, token, url, conv, by, uses, used, expires]
      properties:
        t: { const: invitation }
        token: { $ref: '#/components/schemas/invitationToken' }
        url: { type: string, description: 'A link that opens the invitation in the web client.' }
        conv: { $ref: '#/components/schemas/conv' }
        by: { $ref: '#/components/schemas/user', description: 'The user who created it.' }
        uses: { $ref: '#/components/schemas/count', description: 'The maximum number of users who can join.' }
        used: { $ref: '#/components/schemas/count', description: 'The number of users who have joined.' }
        expires: { $ref: '#/components/schemas/ms', description: 'When it expires, in Unix milliseconds.' }
    server.invitations:
      type: object
      required: [t, invitations]
      properties:
        t: { const: invitations }
        invitations: { type: array, items: { $ref: '#/components/schemas/server.invitation' } }
        unreachable: { type: array, items: { $ref: '#/components/schemas/region' }, description: 'Unreachable regions, whose invitations are not listed.' }
    server.sent:
      type: object
      required: [t, conv, origin, seq, ts, 'n']
      properties:
        t: { const: sent }
        conv: { $ref: '#/components/schemas/conv' }
        origin: { $ref: '#/components/schemas/origin' }
        seq: { $ref: '#/components/schemas/id' }
        ts: { $ref: '#/components/schemas/ms' }
        'n': { $ref: '#/components/schemas/counter' }
        epoch: { $ref: '#/components/schemas/epoch' }
        dup: { type: boolean, description: 'The region had already accepted this `key`. It recognizes a key for 24 hours, and beyond that while its commit log has the event.' }
    server.event:
      type: object
      required: [t, conv, origin, seq, ts, 'n', from, key, kind]
      properties:
        t: { const: event }
        conv: { $ref: '#/components/schemas/conv' }
        origin: { $ref: '#/components/schemas/origin' }
        seq: { $ref: '#/components/schemas/id' }
        ts: { $ref: '#/components/schemas/ms' }
        'n': { $ref: '#/components/schemas/counter' }
        epoch: { $ref: '#/components/schemas/epoch' }
        from: { $ref: '#/components/schemas/user', description: '`@admin` for the action of an administrator, and `-` in a `lost` event.' }
        key: { $ref: '#/components/schemas/key' }
        kind: { type: string, description: 'A kind that clients can send, or join, leave, rename, topic, setting, role, pin, unpin, call_started, answered, call_missed, call_declined, call_ended, dup or lost. Later versions may add more. `lost` replaces an event whose content a restored database lacks. In a forward page, it also fills the `seq` of an event that was lost with a region''s commit log.' }
        text: { $ref: '#/components/schemas/text' }
        data: { $ref: '#/components/schemas/data', description: 'Opaque content from the sender. In an event from the server, `undo` marks a reversal, and `public` or `invitation` says how users joined. Joins in an encrypted room have no `invitation`. Old joins may lack it too.' }
        ref: { $ref: '#/components/schemas/eventId' }
        thread: { $ref: '#/components/schemas/eventId', description: 'The first event in the thread. Omitted if it is the same as `ref`.' }
        mentions: { $ref: '#/components/schemas/mentions' }
        files: { type: array, items: { $ref: '#/components/schemas/file' } }
        forwarded: { $ref: '#/components/schemas/user', description: 'The original author of a forwarded message.' }
        in_thread: { $ref: '#/components/schemas/inThread' }
        imported: { type: boolean, description: 'History from another service, with its original time. Treat it as read.' }
        replies: { type: integer, minimum: 1, maximum: 4294967295, format: int64, description: 'The number of replies in the thread that this event started. Only included in pages. Deleted replies are not counted.' }
        effect: { $ref: '#/components/schemas/effect' }
    server.bans:
      type: object
      required: [t, conv, bans, more]
      properties:
        t: { const: bans }
        conv: { $ref: '#/components/schemas/conv' }
        bans: { type: array, items: { $ref: '#/components/schemas/bannedUser' } }
        more: { type: boolean }
    server.notify:
      type: object
      required: [t, convs]
      properties:
        t: { const: notify }
        level: { $ref: '#/components/schemas/level', description: 'Omitted if the user has not set a level. The default is `all` in direct conversations and `mentions` in rooms.' }
        convs: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/level' } }
        quiet: { $ref: '#/components/schemas/quietHours' }
        email: { $ref: '#/components/schemas/email', description: 'Empty if the user has set no address. Omitted if email is disabled on the server.' }
        email_confirmed: { type: boolean, description: 'The user has confirmed the address. Digests are only sent to confirmed addresses.' }
        favourites: { type: array, items: { $ref: '#/components/schemas/conv' } }
        marked_unread: { type: array, items: { $ref: '#/components/schemas/conv' }, description: 'The conversations that are shown as unread, regardless of the read mark.' }
        changed: { $ref: '#/components/schemas/ms', description: 'The time of the latest change. If two frames have the same time, the one that arrives last wins.' }
        saved: { type: array, items: { $ref: '#/components/schemas/bookmark' }, description: 'The saved messages, the latest saved last.' }
        unread_from: { type: array, items: { $ref: '#/components/schemas/bookmark' }, description: 'The first unread message of each conversation that was marked as unread from a message.' }
    server.presence:
      type: object
      description: 'A user is `away` when the latest `ping` from each of their clients has `away`. Changes to `away` and `offline` are delayed by 5 s to hide reconnects.'
      required: [t, user, status, since]
      properties:
        t: { const: presence }
        user: { $ref: '#/components/schemas/user' }
        status: { type: string, enum: [online, away, offline], description: 'A user who was added to a conversation appears `offline` until they post in a shared one. In a direct conversation, the post must be among the latest 200 events.' }
        since: { $ref: '#/components/schemas/ms', description: 'When the status began, in Unix milliseconds, or 0 if that is unknown or hidden.' }
        unreachable: { type: boolean, description: 'The user''s home region is unreachable, so their presence is unknown. They appear `offline`, with the last known `since`.' }
    server.typing:
      type: object
      required: [t, conv, from]
      properties:
        t: { const: typing }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
    server.profile:
      type: object
      description: 'Sent on a best-effort basis when the user''s own profile or a watched one changes.'
      required: [t, user, name]
      properties:
        t: { const: profile }
        user: { $ref: '#/components/schemas/user' }
        name: { type: string, description: 'The display name. Empty if the user has not set one.' }
        picture: { type: string, description: 'The path of the profile image, relative to any region''s URL. The path changes when the image does.' }
        bot: { type: boolean, description: 'The user is or was a bot. A `profile` frame may omit it even for a bot, so keep the value from `profiles`.' }
        deactivated: { type: boolean, description: 'The user''s account is deactivated. A `profile` frame may omit it even then, so keep the value from `profiles`.' }
        status: { type: string, description: 'The user''s status text.' }
        status_until: { type: integer, format: int64, description: 'When the status expires, in Unix milliseconds. No frame announces the expiry.' }
        time_zone: { type: string, description: 'An IANA time zone, for showing the user''s local time.' }
        hide_time: { type: boolean, description: 'The user doesn''t share their local time.' }
    server.profiles:
      type: object
      required: [t, users]
      properties:
        t: { const: profiles }
        users: { type: array, items: { $ref: '#/components/schemas/profile' }, description: 'For `users`, in the requested order.' }
        can_set_status: { type: boolean, description: 'The user can set a status and time zone. Sent only if `users` requested their own profile.' }
        incomplete: { type: boolean, description: 'For `find`, the text is so common that matching users may be missing. Ask the user to type more.' }
        conv: { $ref: '#/components/schemas/conv', description: 'For `find`, the conversation whose members were searched.' }
        members: { type: array, items: { $ref: '#/components/schemas/member' }, description: 'With `conv`, the home region and role of each user, in the same order.' }
    server.mark:
      type: object
      description: 'The user''s own devices receive a mark within about 0.5 s, or 1 s in a room if their node is busy. Other members receive it in conversations of up to 100 members, and only when it changes: at most 7 times in the minute after an event, and then once a minute.'
      required: [t, conv, from, upto]
      properties:
        t: { const: mark }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
        upto: { $ref: '#/components/schemas/cursor' }
        others: { type: array, items: { $ref: '#/components/schemas/memberMark' }, description: 'The read marks of other members. Sent only to clients that set `merge_marks` in `hello`.' }
        dm_settings: { $ref: '#/components/schemas/dmSettings' }
    server.rooms:
      type: object
      required: [t, rooms]
      properties:
        t: { const: rooms }
        rooms: { type: array, items: { $ref: '#/components/schemas/room' } }
        next: { type: string, description: 'The `after` of the next page. Absent on the last page.' }
        unreachable: { type: array, items: { $ref: '#/components/schemas/region' }, description: 'Unreachable regions, whose rooms may be missing. A region is listed if it is known to be down, or does not respond within 4 s.' }
        incomplete: { type: boolean, description: 'There are too many rooms to search them all. Rooms whose names don''t begin with `query` may be missing.' }
    server.members:
      type: object
      required: [t, conv, members, more]
      properties:
        t: { const: members }
        conv: { $ref: '#/components/schemas/conv' }
        members: { type: array, items: { $ref: '#/components/schemas/member' } }
        more: { type: boolean }
        marks: { type: array, items: { $ref: '#/components/schemas/memberMark' }, description: 'How far the members on this page have read, in a conversation of up to 100 members. A member who has read nothing since they joined is left out. A blocked direct conversation has no read receipts.' }
    server.found:
      type: object
      required: [t, results, more]
      properties:
        t: { const: found }
        results: { type: array, items: { $ref: '#/components/schemas/foundMessage' } }
        after: { type: string, description: 'Pass this value as `after` to get the next page.' }
        more: { type: boolean }
        incomplete: { type: boolean, description: 'Results may be missing because the index is still being built or is lagging, a part of the region is unavailable, or a region with older messages is unreachable. The index counts as lagging when it is over 2 s behind.' }
    server.welcome:
      type: object
      required: [t, user, session, region, home, node, heartbeat_ms, conversations, more, limits]
      properties:
        t: { const: welcome }
        user: { $ref: '#/components/schemas/user' }
        session: { type: string }
        region: { $ref: '#/components/schemas/region', description: 'The region that the client is connected to.' }
        home: { $ref: '#/components/schemas/region', description: 'The user''s home region, or the standby that serves them.' }
        node: { type: string }
        heartbeat_ms: { $ref: '#/components/schemas/ms', description: 'The interval between WebSocket pings.' }
        conversations: { type: array, items: { $ref: '#/components/schemas/server.conversation' }, description: 'The 200 most recently active conversations.' }
        more: { type: boolean }
        limits: { $ref: '#/components/schemas/limits' }
        push_key: { type: string, description: 'The public key for `PushManager.subscribe`, in base64url. Omitted if notifications are disabled on the server.' }
        zones: { type: array, items: { type: string }, description: 'The zones that the user can pin a new room to.' }
        calls: { type: boolean, description: 'This user can make calls.' }
        encryption: { type: boolean, description: 'End-to-end encrypted conversations are available.' }
        better: { $ref: '#/components/schemas/place', description: 'A region that may be nearer to the client.' }
        incomplete: { type: boolean, description: 'Conversations may be missing, because a part of the region is unavailable. A `goaway` follows when they are back.' }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time, in Unix milliseconds. Only with `incomplete`.' }
        no_blocks: { type: boolean, description: 'The user blocks nobody, so the client needn''t request `blocks`. Without it, that is unknown.' }
        sync: { type: boolean, description: 'The server supports the `sync` frame. Always true.' }
        heartbeats: { type: boolean, description: 'The server will send the `heartbeat` frames that `hello` has asked for.' }
    server.pong:
      type: object
      required: [t]
      properties:
        t: { const: pong }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time, in Unix milliseconds.' }
    server.ok:
      type: object
      required: [t]
      properties:
        t: { const: ok }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time, in Unix milliseconds.' }
    server.goaway:
      type: object
      required: [t, reason, retry_ms]
      properties:
        t: { const: goaway }
        reason: { type: string }
        retry_ms: { $ref: '#/components/schemas/ms', description: 'How long to wait before reconnecting.' }
        regions: { type: array, items: { $ref: '#/components/schemas/place' }, description: 'The regions that the client can connect to.' }
    server.outage:
      type: object
      required: [t, convs]
      properties:
        t: { const: outage }
        convs: { type: array, maxItems: 1000, items: { $ref: '#/components/schemas/conv' }, description: 'Replaces the previous list. Empty when all are available again.' }
    server.progress:
      type: object
      required: [t]
      properties:
        t: { const: progress }
    server.heartbeat:
      type: object
      required: [t, now]
      properties:
        t: { const: heartbeat }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time, in Unix milliseconds.' }
    server.synced:
      type: object
      required: [t]
      properties:
        t: { const: synced }
        digests: { type: array, items: { $ref: '#/components/schemas/partDigest' }, description: 'One for each response that is worth keeping, including the unchanged ones.' }
        skipped: { type: array, items: { $ref: '#/components/schemas/user' }, description: 'The users of `watch` who aren''t watched.' }
    server.unchanged:
      type: object
      required: [t, digest]
      properties:
        t: { const: unchanged }
        digest: { $ref: '#/components/schemas/digest', description: 'One of those in `known`.' }
    server.thread:
      type: object
      required: [t, conv, root]
      properties:
        t: { const: thread }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId' }
        replies: { $ref: '#/components/schemas/count', description: 'Deleted replies are not counted.' }
        participants: { type: array, items: { $ref: '#/components/schemas/user' }, description: 'Up to 5 users who replied, the latest first.' }
        first: { $ref: '#/components/schemas/preview', description: 'The root. Omitted in pages, and if the region doesn''t have it.' }
        last_reply: { $ref: '#/components/schemas/preview' }
        following: { type: boolean }
        read: { $ref: '#/components/schemas/cursor', description: 'How far the user has read the thread. When a reply adds someone to a thread, this cursor starts from where they have read the room.' }
        unread: { $ref: '#/components/schemas/count', description: 'The unread replies, if the user follows the thread. A reply is read once `read` covers it. A reply without `in_thread` is also read once the room''s read mark covers it.' }
        mentions: { $ref: '#/components/schemas/count', description: 'The unread replies whose latest text names the user.' }
        more: { type: boolean, description: 'There are more unread replies. At most 100 are counted.' }
        unread_in_thread: { $ref: '#/components/schemas/count', description: 'The part of `unread` that isn''t also in the room.' }
        unread_in_room: { $ref: '#/components/schemas/count', description: 'The rest of `unread`.' }
        mentions_in_thread: { $ref: '#/components/schemas/count', description: 'The part of `mentions` that isn''t also in the room.' }
        incomplete: { type: boolean, description: '`replies` and `participants` may leave out old replies, which only another region has. If that region doesn''t respond within a second, `first` is missing too, and `threads` leaves out a thread that has no newer replies.' }
    server.threads:
      type: object
      required: [t, threads]
      properties:
        t: { const: threads }
        threads: { type: array, items: { $ref: '#/components/schemas/server.thread' } }
        next: { type: string, description: 'The `after` of the next page. Absent on the last page.' }
        incomplete: { type: boolean, description: 'Threads may be missing, because a part of the region, or a region with older replies, is unavailable.' }
    server.thread_mark:
      type: object
      required: [t, conv, root]
      properties:
        t: { const: thread_mark }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId' }
        following: { type: boolean }
        read: { $ref: '#/components/schemas/cursor' }
    activityItem:
      type: object
      required: [kind, ts, event]
      properties:
        kind: { type: string, description: '`mention`, `reply` or `reaction`. Ignore items of other kinds.' }
        ts: { type: integer, minimum: 0, format: int64, description: 'The time of the event, or of the edit that added the mention, in Unix milliseconds.' }
        event: { $ref: '#/components/schemas/server.event', description: 'The message, including any edits, or the reaction.' }
        parent: { $ref: '#/components/schemas/server.event', description: 'The message that was reacted to, or the first message of the thread. Omitted if that first message is deleted or stored in another region.' }
        unread: { type: integer, minimum: 1, format: int64, description: 'The number of unread replies, or 1 for an unread mention or reaction. If the user has no mark in a thread, the room''s read mark decides whether a mention in that thread is read.' }
    dmSettings:
      type: object
      description: 'The user''s own settings for a direct conversation. Included once the user has hidden or blocked the conversation. The other user is not told.'
      required: [left, blocked]
      properties:
        left: { type: boolean, description: 'The conversation is hidden from lists until a new event arrives.' }
        blocked: { type: boolean, description: 'The other user cannot send messages to the conversation. They can still delete their own messages.' }
    iceServer:
      type: object
      required: [username, credential, urls]
      properties:
        username: { type: string }
        credential: { type: string }
        urls: { type: array, items: { type: string } }
    unread:
      type: object
      description: 'Counts messages from other users between `read` and `head`. Omitted if the user is caught up.'
      required: [messages]
      properties:
        messages: { $ref: '#/components/schemas/count', description: 'Deleted messages are not counted.' }
        mentions: { $ref: '#/components/schemas/count', description: 'The number of unread messages that mention the user or the room. Edits do not change it.' }
        more: { type: boolean, description: 'There may be more. At most 200 messages are counted, 200 outside threads, and earlier mentions. The conversations of a `welcome` or a list also share a limit, so `info` may count more.' }
        upto: { $ref: '#/components/schemas/cursor', description: 'The count ends at this cursor instead of at `head`.' }
        in_threads: { $ref: '#/components/schemas/count', description: 'The part of `messages` that stays in threads.' }
        mentions_in_threads: { $ref: '#/components/schemas/count', description: 'The part of `mentions` that stays in threads.' }
        more_only_in_threads: { type: boolean, description: 'Despite `more`, the counts are complete outside threads.' }
        edited: { $ref: '#/components/schemas/editedMentions' }
        read_ahead: { type: array, items: { $ref: '#/components/schemas/eventId' }, description: 'The mentions (including `@active`) and direct messages that are after `read`, but that their thread''s mark covers. They don''t count as mentions. In a direct conversation, they don''t count in `messages` either.' }
    editedMentions:
      type: object
      description: 'The mention counts by each message''s latest edit. Omitted if edits make no difference.'
      required: [mentions]
      properties:
        mentions: { $ref: '#/components/schemas/count', description: 'The number of unread messages whose latest text mentions the user or the room.' }
        mentions_in_threads: { $ref: '#/components/schemas/count', description: 'The part of `mentions` that stays in threads.' }
    recordQuery:
      type: object
      description: 'Has either `user` or `conv`.'
      properties:
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
        digest: { type: string, description: 'The `digest` of the copy that the client has.' }
        after: { type: string, description: 'The `after` of the previous page.' }
    recordSet:
      type: object
      properties:
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
        digest: { type: string, description: 'Changes with the set. Absent if it is empty. It also covers records that this user cannot read.' }
        records: { type: array, items: { $ref: '#/components/schemas/signedRecord' }, description: 'Absent if `digest` is that of the request.' }
        more: { type: boolean, description: 'Request the set again, with `after` if there is one.' }
        after: { type: string }
        watched: { type: boolean, description: 'The session receives the next `records_changed` of this set. Omitted over the HTTP API, with `requests_only`, and beyond 10,000 watched sets.' }
    file:
      type: object
      required: [id, name, type, size]
      properties:
        id: { $ref: '#/components/schemas/fileId' }
        name: { type: string, description: 'The file name that the sender provided. Treat it as text, not as a path.' }
        type: { type: string, description: 'A media type that matches the content, such as image/jpeg.' }
        size: { $ref: '#/components/schemas/count' }
        width: { $ref: '#/components/schemas/count', description: 'The display width of an image. It accounts for any rotation that browsers apply. Set for JPEG, PNG, APNG, GIF, WebP, BMP and AVIF.' }
        height: { $ref: '#/components/schemas/count' }
        preview: { type: string, format: byte, description: 'A base64-encoded JPEG thumbnail of an image, up to 2 KiB. It measures up to 40 pixels. AVIF images have none.' }
    uploadedFile:
      type: object
      required: [id]
      properties:
        id: { $ref: '#/components/schemas/fileId' }
    author:
      type: object
      description: 'The current name and image of an event''s sender.'
      required: [user, name]
      properties:
        user: { $ref: '#/components/schemas/user' }
        name: { type: string, description: 'The display name. Empty if the user has not set one, or was erased.' }
        picture: { type: string, description: 'The path of the profile image, relative to any region''s URL.' }
    reactionTotals:
      type: object
      description: 'How many people have reacted to a message, for each reaction.'
      required: [message, upto, counts]
      properties:
        message: { $ref: '#/components/schemas/eventId' }
        upto: { $ref: '#/components/schemas/cursor', description: 'The totals reflect all events up to this cursor, and no later reactions.' }
        counts: { type: array, items: { $ref: '#/components/schemas/reactionCount' }, description: 'Up to 50 reactions, the most frequent first. The user''s own are the last to be left out.' }
        more: { type: boolean, description: 'Some reactions are left out, because there are too many or their text exceeds 64 bytes.' }
    reactionCount:
      type: object
      description: 'The number of people who have reacted with one text. Each person counts once.'
      required: [text, count]
      properties:
        text: { type: string, description: 'The reaction, without the variation selectors U+FE0E and U+FE0F.' }
        count: { $ref: '#/components/schemas/count' }
        mine: { type: array, items: { $ref: '#/components/schemas/eventId' }, description: 'Up to 10 of the user''s own events with this reaction. Delete them to remove it.' }
    effect:
      type: object
      description: 'Confirms that a live join, leave, role, rename, topic or setting has changed the room as it says, so that a client can apply it. Without it, a concurrent change may prevail: request `info` and `members`. Replayed events and undo events never have an effect. Of the events from other regions, only joins and leaves can have one.'
      properties:
        member_count: { $ref: '#/components/schemas/count', description: 'The number of members after a join or leave.' }
        joined: { type: array, items: { $ref: '#/components/schemas/member' }, description: 'The users of a join.' }
    original:
      type: object
      description: 'The message to forward. The request must repeat its latest text and all its files, and cannot have `data`. If the content differs, the request fails with `not_found`. Forwarding a message out of the zone that its room is pinned to is `forbidden`.'
      required: [conv, ref]
      properties:
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    bannedUser:
      type: object
      required: [user, by, ts]
      properties:
        user: { $ref: '#/components/schemas/user' }
        by: { type: string, description: 'An owner, or `@admin`.' }
        ts: { type: integer, format: int64, description: 'Unix milliseconds.' }
    bookmark:
      type: object
      required: [conv, ref]
      properties:
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    quietHours:
      type: object
      description: 'The daily period during which notifications are paused. Set all three fields or none.'
      properties:
        from: { type: string, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$', description: 'A time such as 22:00.' }
        to: { type: string, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$' }
        zone: { type: string, maxLength: 64, description: 'An IANA time zone name, such as Europe/Berlin.' }
    pushSubscription:
      type: object
      description: 'The subscription returned by `PushManager.subscribe`.'
      required: [endpoint, keys]
      properties:
        endpoint: { $ref: '#/components/schemas/endpoint' }
        keys: { $ref: '#/components/schemas/pushKeys' }
    pushKeys:
      type: object
      required: [p256dh, auth]
      properties:
        p256dh: { type: string, description: 'A P-256 public key, in base64url.' }
        auth: { type: string, description: '16 bytes in base64url.' }
    memberMark:
      type: object
      required: [from, upto]
      properties:
        from: { $ref: '#/components/schemas/user' }
        upto: { $ref: '#/components/schemas/cursor' }
    room:
      type: object
      required: [id, name, member_count]
      properties:
        id: { $ref: '#/components/schemas/conv' }
        name: { type: string }
        topic: { type: string }
        zone: { type: string, description: 'The zone that the room is pinned to.' }
        member_count: { $ref: '#/components/schemas/count' }
        announcement: { type: boolean, description: 'Only owners can post.' }
        joined: { type: boolean, description: 'The user is a member.' }
        archived: { type: boolean, description: 'The room is read-only.' }
    member:
      type: object
      required: [user, home]
      properties:
        user: { $ref: '#/components/schemas/user' }
        home: { $ref: '#/components/schemas/region' }
        role: { type: string, description: '`owner` or `member`. Omitted inside a `conversation` frame.' }
    foundMessage:
      type: object
      required: [event, spans]
      properties:
        event: { $ref: '#/components/schemas/server.event', description: 'The message, including any edits.' }
        spans: { type: array, items: { type: array, minItems: 2, maxItems: 2, items: { type: integer, minimum: 0, format: int64 } }, description: 'The matching parts of the text, as start and end offsets in UTF-16 code units. There are at most 100.' }
    wait:
      type: object
      description: 'How long a message waited for `sent`, retries and reconnects included. It is reported once.'
      required: [ms]
      properties:
        ms: { type: integer, minimum: 0, maximum: 9007199254740991, format: int64, description: 'The server ignores less than 1000.' }
        node: { type: string, maxLength: 63, description: 'The `node` of the latest `welcome` when the wait began.' }
    limits:
      type: object
      required: [frame_bytes, text_bytes, data_bytes, sends_per_second, send_burst]
      properties:
        frame_bytes: { $ref: '#/components/schemas/count' }
        text_bytes: { $ref: '#/components/schemas/count' }
        data_bytes: { $ref: '#/components/schemas/count' }
        sends_per_second: { $ref: '#/components/schemas/count' }
        send_burst: { $ref: '#/components/schemas/count' }
        file_bytes: { $ref: '#/components/schemas/count', description: 'The maximum file size. Omitted if uploads are disabled on the server.' }
    place:
      type: object
      required: [name, url]
      properties:
        name: { $ref: '#/components/schemas/region' }
        url: { type: string, format: uri, description: 'A base URL, as `https://host[:port]`.' }
    partDigest:
      type: object
      description: 'The digest of the response to a part of `sync`.'
      required: [digest]
      properties:
        digest: { $ref: '#/components/schemas/digest' }
    preview:
      type: object
      required: [id, from, ts]
      properties:
        id: { $ref: '#/components/schemas/eventId' }
        from: { $ref: '#/components/schemas/user' }
        ts: { $ref: '#/components/schemas/ms', description: 'Unix milliseconds.' }
        text: { type: string, description: 'Up to 200 bytes of the latest text. Omitted in encrypted conversations, and once only the database has the message.' }
    profile:
      type: object
      required: [user, name]
      properties:
        user: { $ref: '#/components/schemas/user' }
        name: { type: string, description: 'The display name. Empty if the user has not set one.' }
        picture: { type: string, description: 'The path of the profile image, relative to any region''s URL. The path changes when the image does.' }
        bot: { type: boolean, description: 'The user is or was a bot. A `profile` frame may omit it even for a bot, so keep the value from `profiles`.' }
        deactivated: { type: boolean, description: 'The user''s account is deactivated. A `profile` frame may omit it even then, so keep the value from `profiles`.' }
        status: { type: string, description: 'The user''s status text.' }
        status_until: { type: integer, format: int64, description: 'When the status expires, in Unix milliseconds. No frame announces the expiry.' }
        time_zone: { type: string, description: 'An IANA time zone, for showing the user''s local time.' }
        hide_time: { type: boolean, description: 'The user doesn''t share their local time.' }
    # END generated
