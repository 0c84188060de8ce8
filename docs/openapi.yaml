# GET /v1/openapi.json has this document together with the schemas of asyncapi.yaml, which it refers to. The answers are frames of the
# client protocol without `re`.
openapi: 3.1.0
info:
  title: Parley's HTTP API
  version: '1'
  description: >-
    Each request is one frame of the client protocol, and its answer the frame that answers it, without `re`. So limits, permissions and
    errors are those of the protocol. Clients pass over fields that they do not know.
  license:
    name: Apache 2.0
    identifier: Apache-2.0
servers:
  - { url: /, description: Any node of any region }
security:
  - token: []
tags:
  - { name: conversations }
  - { name: messages }
  - { name: members }
  - { name: users }
  - { name: bots }
  - { name: files }
  - { name: stream }
  - { name: service }

paths:
  /v1/conversations:
    get:
      operationId: listConversations
      summary: The user's conversations, the latest active first
      tags: [conversations]
      parameters:
        - { name: after, in: query, description: The last conversation of the previous page, schema: { $ref: '#/components/schemas/conv' } }
        - { $ref: '#/components/parameters/limit' }
      responses:
        '200': { description: A page of conversations, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversations' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: createConversation
      summary: Create a room, or a direct conversation
      description: A direct conversation that exists is returned. So is a room of the same user with the same key.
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
                kind: { type: string, enum: [room, dm], default: room }
                name: { type: string, maxLength: 256 }
                members: { type: array, maxItems: 200, items: { $ref: '#/components/schemas/user' }, description: The other members }
                zone: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$', description: 'Pins a room to this zone, for good' }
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
      summary: One conversation
      tags: [conversations]
      responses:
        '200': { description: The conversation, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
    patch:
      operationId: renameRoom
      summary: Change the name of a room
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [name], properties: { name: { type: string, maxLength: 256 } } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/topic:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    put:
      operationId: setTopic
      summary: Change the topic of a room
      tags: [conversations]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [topic], properties: { topic: { type: string, maxLength: 1024 } } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/pins:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getPins
      summary: The pinned messages, the latest pinned first
      tags: [conversations]
      parameters:
        - { name: after, in: query, description: The last message of the previous page, schema: { $ref: '#/components/schemas/eventId' } }
        - { $ref: '#/components/parameters/limit' }
      responses:
        '200': { description: The messages with their latest text, content: { application/json: { schema: { $ref: '#/components/schemas/server.page' } } } }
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
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: unpinMessage
      summary: End that a message is pinned
      tags: [conversations]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/messages:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getMessages
      summary: A page of events, in their order
      description: Without `before` and `after`, the latest ones.
      tags: [messages]
      parameters:
        - { name: before, in: query, description: Events that sort before this one, from the latest, schema: { $ref: '#/components/schemas/eventId' } }
        - { name: after, in: query, description: 'Events that this cursor does not cover, from the oldest; all of them if it is empty', schema: { $ref: '#/components/schemas/cursor' } }
        - { name: thread, in: query, description: Only the thread to which this event belongs, schema: { $ref: '#/components/schemas/eventId' } }
        - { $ref: '#/components/parameters/limit' }
      responses:
        '200': { description: A page of events, content: { application/json: { schema: { $ref: '#/components/schemas/server.page' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: sendMessage
      summary: Send a message
      description: A message to `@bob` creates the direct conversation if there is none.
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
                text: { $ref: '#/components/schemas/text' }
                data: { $ref: '#/components/schemas/data' }
                ref: { $ref: '#/components/schemas/eventId', description: The message that this one answers }
                files: { type: array, maxItems: 10, description: Uploaded files, items: { $ref: '#/components/schemas/uploadedFile' } }
                mentions: { $ref: '#/components/schemas/mentions' }
                forward: { $ref: '#/components/schemas/original' }
            example: { text: hello }
      responses:
        '200': { $ref: '#/components/responses/sent' }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/messages/{origin}/{seq}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/origin' }
      - { $ref: '#/components/parameters/seq' }
    patch:
      operationId: editMessage
      summary: Change a message of one's own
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
      summary: The members, by name
      tags: [members]
      parameters:
        - { name: after, in: query, description: The last user of the previous page, schema: { $ref: '#/components/schemas/user' } }
        - { $ref: '#/components/parameters/limit' }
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
            schema: { type: object, required: [users], properties: { users: { $ref: '#/components/schemas/users' } } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/members/{user}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: user, in: path, required: true, schema: { $ref: '#/components/schemas/user' } }
    patch:
      operationId: changeRole
      summary: Make a member an owner of the room, or an owner a member
      tags: [members]
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [role], properties: { role: { type: string, enum: [owner, member] } } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeMember
      summary: Remove a member, or leave
      tags: [members]
      responses:
        '204': { description: Done }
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
            schema: { type: object, properties: { upto: { $ref: '#/components/schemas/cursor', description: Without it, all events } } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/typing:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    post:
      operationId: sendTyping
      summary: Show the other members for some seconds that the user is typing
      tags: [conversations]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/block:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    put:
      operationId: blockUser
      summary: Block the other user of a direct conversation
      tags: [conversations]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: unblockUser
      summary: Unblock the other user
      tags: [conversations]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/bots:
    get:
      operationId: listBots
      summary: The user's bots
      tags: [bots]
      responses:
        '200': { description: All bots, content: { application/json: { schema: { $ref: '#/components/schemas/server.bots' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: addBot
      summary: Create an account for a program
      tags: [bots]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: { $ref: '#/components/schemas/botName' }
                convs: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/conv' }, description: Rooms of which the user is an owner. The bot is added to them and limited to them }
                access: { type: string, enum: [read, write], description: Without it, both }
                adopt: { $ref: '#/components/schemas/user', description: 'A bot whose creator has left the rooms in convs. The new bot takes its place there, with its profile and, by default, its access' }
      responses:
        '200': { description: The bot with its token, content: { application/json: { schema: { $ref: '#/components/schemas/server.bot' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/bots/{name}:
    parameters:
      - { name: name, in: path, required: true, schema: { $ref: '#/components/schemas/botName' } }
    delete:
      operationId: removeBot
      summary: End a bot's access, and remove it from its conversations
      tags: [bots]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/hooks/{conv}/{token}:
    parameters:
      - { name: conv, in: path, required: true, description: The room, schema: { $ref: '#/components/schemas/conv' } }
      - { name: token, in: path, required: true, description: The token of a bot that may write there, schema: { type: string } }
    post:
      operationId: postToHook
      summary: Send a message in the format of Slack's incoming webhooks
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
            example: { text: The build is green }
      responses:
        '200': { description: ok, content: { text/plain: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/invitations:
    parameters:
      - { $ref: '#/components/parameters/conv' }
    get:
      operationId: getInvitations
      summary: The invitations to a room
      description: An owner gets all, and another member their own.
      tags: [members]
      responses:
        '200': { description: Those that have not ended, content: { application/json: { schema: { $ref: '#/components/schemas/server.invitations' } } } }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: addInvitation
      summary: Make a link by which users can join a room
      tags: [members]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                uses: { type: integer, minimum: 1, maximum: 100000, default: 100, description: How many users may join }
                expires: { $ref: '#/components/schemas/ms', description: 'Within a year; without it, in seven days' }
      responses:
        '200': { description: The invitation, content: { application/json: { schema: { $ref: '#/components/schemas/server.invitation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/invitations/{token}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { name: token, in: path, required: true, schema: { $ref: '#/components/schemas/invitationToken' } }
    delete:
      operationId: removeInvitation
      summary: Withdraw an invitation
      tags: [members]
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/invitations/{invitation}:
    parameters:
      - { name: invitation, in: path, required: true, description: Its token, schema: { $ref: '#/components/schemas/invitationToken' } }
    post:
      operationId: joinRoom
      summary: Join a room by an invitation
      tags: [members]
      responses:
        '200': { description: The room, content: { application/json: { schema: { $ref: '#/components/schemas/server.conversation' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/notifications:
    patch:
      operationId: setNotifications
      summary: Change the settings for conversations and notifications
      description: Fields that are left out keep their value. An empty object changes nothing.
      tags: [users]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                conv: { $ref: '#/components/schemas/conv', description: To which the level applies }
                level: { $ref: '#/components/schemas/newLevel' }
                favourite: { $ref: '#/components/schemas/favourite' }
                marked_unread: { $ref: '#/components/schemas/markedUnread' }
                quiet: { $ref: '#/components/schemas/quietHours', description: Null for none }
                email: { $ref: '#/components/schemas/email' }
                email_code: { $ref: '#/components/schemas/emailCode' }
            example: { level: mentions }
      responses:
        '200': { description: All settings, content: { application/json: { schema: { $ref: '#/components/schemas/server.notify' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/notifications/subscriptions:
    post:
      operationId: addSubscription
      summary: Add the Web Push subscription of a browser
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [subscription]
              properties:
                subscription: { $ref: '#/components/schemas/pushSubscription' }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeSubscription
      summary: Remove a subscription
      tags: [users]
      parameters:
        - { name: endpoint, in: query, required: true, schema: { $ref: '#/components/schemas/endpoint' } }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/profile:
    patch:
      operationId: setProfile
      summary: Change the user's own name and picture
      tags: [users]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name: { type: string, maxLength: 128 }
                picture: { type: string, maxLength: 32768, description: 'A data URL of a PNG, JPEG, GIF or WebP image; an empty one removes it' }
            example: { name: Alice Smith }
      responses:
        '204': { description: Done }
        default: { $ref: '#/components/responses/problem' }
  /v1/users:
    get:
      operationId: getUsers
      summary: The names and pictures of users
      tags: [users]
      parameters:
        - { name: user, in: query, required: true, schema: { $ref: '#/components/schemas/users' } }
      responses:
        '200': { description: The profile of each user, content: { application/json: { schema: { $ref: '#/components/schemas/server.profiles' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/users/search:
    get:
      operationId: findUsers
      summary: Users whose names have words that begin like the given ones
      description: As far as `users.directory` permits.
      tags: [users]
      parameters:
        - { name: text, in: query, required: true, schema: { type: string, maxLength: 128 } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 50, default: 50 } }
      responses:
        '200': { description: The profiles, content: { application/json: { schema: { $ref: '#/components/schemas/server.profiles' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/search:
    get:
      operationId: searchMessages
      summary: Messages that match a query
      description: In the conversations of the user or, for a bot, in those that its token permits.
      tags: [messages]
      parameters:
        - { name: query, in: query, required: true, schema: { type: string, maxLength: 512 }, example: 'from:bob "tea time"' }
        - { name: conv, in: query, description: Only messages of this conversation, schema: { $ref: '#/components/schemas/conv' } }
        - { name: order, in: query, schema: { type: string, enum: [newest, best], default: newest } }
        - { name: after, in: query, description: The after of the previous page, schema: { type: string, maxLength: 128 } }
        - { name: limit, in: query, schema: { type: integer, minimum: 1, maximum: 200, default: 50 } }
      responses:
        '200': { description: The messages, content: { application/json: { schema: { $ref: '#/components/schemas/server.found' } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/session:
    delete:
      operationId: endSession
      summary: Revoke this token
      tags: [users]
      responses:
        '204': { description: The token is revoked in all regions }
        default: { $ref: '#/components/responses/problem' }
  /v1/sessions:
    delete:
      operationId: endSessions
      summary: Revoke all tokens of the user
      description: Those of the user's bots stay valid.
      tags: [users]
      responses:
        '204': { description: The tokens are revoked in all regions }
        default: { $ref: '#/components/responses/problem' }
  /v1/presence:
    get:
      operationId: getPresence
      summary: Whether users are online
      tags: [users]
      parameters:
        - { name: user, in: query, required: true, description: Members of the user's conversations, schema: { $ref: '#/components/schemas/users' } }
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
      summary: The events of a conversation as they happen, for EventSource
      description: Each server-sent event is an `event` or a `gap`. Its ID is the cursor up to it.
      tags: [messages]
      security: [{ token: [] }, { query: [] }]
      parameters:
        - { name: Last-Event-ID, in: header, description: Continue after this cursor; without it, with the next event, schema: { $ref: '#/components/schemas/cursor' } }
        - { name: after, in: query, description: The same for the first request of an EventSource, schema: { $ref: '#/components/schemas/cursor' } }
      responses:
        '200': { description: The events, content: { text/event-stream: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/conversations/{conv}/files/{id}:
    parameters:
      - { $ref: '#/components/parameters/conv' }
      - { $ref: '#/components/parameters/file' }
    get:
      operationId: openFile
      summary: Get the URL of a file
      description: Only members of the conversation get it. Then it works without a token for one to two weeks, also through a CDN unless the room is pinned to a zone.
      tags: [files]
      parameters:
        - { name: redirect, in: query, description: 'With `false`, the URL is returned instead', schema: { type: boolean, default: true } }
      responses:
        '200':
          description: The URL
          content:
            application/json:
              schema:
                type: object
                required: [url, expires]
                properties:
                  url: { type: string, description: 'A path on this server, or a URL of the CDN' }
                  expires: { $ref: '#/components/schemas/ms' }
        '302': { description: The URL is in Location }
        default: { $ref: '#/components/responses/problem' }
  /v1/files:
    options:
      operationId: describeUploads
      summary: Describe the tus protocol of the server
      tags: [files]
      security: []
      responses:
        '200': { description: 'Tus-Version, Tus-Extension and Tus-Max-Size' }
        default: { $ref: '#/components/responses/problem' }
    post:
      operationId: createUpload
      summary: Begin the upload of a file
      description: 'Version 1.0 of the [tus protocol](https://tus.io/protocols/resumable-upload), for which there are clients in many languages. Each request has `Tus-Resumable: 1.0.0`.'
      tags: [files]
      parameters:
        - { name: Upload-Length, in: header, required: true, description: The size of the file in bytes, schema: { type: integer, minimum: 1 } }
        - { name: Upload-Metadata, in: header, description: 'As in tus: `filename`, `filetype` with a media type, and `conv` with the ID of the conversation if it is a pinned room', schema: { type: string } }
      requestBody:
        description: 'Content, which may also follow in later requests'
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        '201': { description: 'Location is the path of the upload. It ends with the ID of the file' }
        default: { $ref: '#/components/responses/problem' }
  /v1/files/{id}:
    parameters:
      - { $ref: '#/components/parameters/file' }
    head:
      operationId: findUpload
      summary: Ask how much of an upload has arrived
      tags: [files]
      responses:
        '200': { description: Upload-Offset is the number of bytes }
        default: { $ref: '#/components/responses/problem' }
    patch:
      operationId: continueUpload
      summary: Upload content
      tags: [files]
      parameters:
        - { name: Upload-Offset, in: header, required: true, schema: { type: integer, minimum: 0 } }
      requestBody:
        required: true
        content: { application/offset+octet-stream: { schema: { type: string, format: binary } } }
      responses:
        '204': { description: 'Upload-Offset is the new offset. At Upload-Length, the file can be sent' }
        default: { $ref: '#/components/responses/problem' }
    delete:
      operationId: removeUpload
      summary: Remove an upload that is not complete
      tags: [files]
      responses:
        '204': { description: Done }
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
        '206': { description: The part that Range names }
        default: { $ref: '#/components/responses/problem' }
  /v1/stream:
    post:
      operationId: openStream
      summary: All frames that a WebSocket would receive, as server-sent events
      tags: [stream]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              description: The fields of `hello`, without the token
              properties:
                device: { type: string, maxLength: 128 }
                cursors: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/cursor' } }
                merge_marks: { type: boolean }
      responses:
        '200': { description: 'The frames, beginning with `welcome`', content: { text/event-stream: { schema: { type: string } } } }
        default: { $ref: '#/components/responses/problem' }
  /v1/stream/{node}/{session}:
    parameters:
      - { name: node, in: path, required: true, description: '`node` in `welcome`', schema: { type: string } }
      - { name: session, in: path, required: true, description: '`session` in `welcome`', schema: { type: string } }
    post:
      operationId: sendFrames
      summary: Send frames to the session of a stream, which has their answers
      tags: [stream]
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema: { type: string, description: 'A frame a line, at most 1 MiB together' }
      responses:
        '204': { description: The session has read the frames }
        default: { $ref: '#/components/responses/problem' }
  /v1/openapi.json:
    get:
      operationId: getDescription
      summary: This document
      tags: [service]
      security: [{}]
      responses:
        '200': { description: This document, content: { application/json: { schema: { type: object } } } }

components:
  securitySchemes:
    token: { type: http, scheme: bearer, bearerFormat: JWT }
    query: { type: apiKey, in: query, name: access_token, description: The token where a client cannot set headers. Proxies may log it }
  parameters:
    conv:
      name: conv
      in: path
      required: true
      description: The conversation, or `@` and the other user of a direct one
      schema: { type: string }
      examples:
        room: { value: b0010203-0405-4607-8809-0a0b0c0d0e0f }
        direct: { value: '@bob' }
    origin: { name: origin, in: path, required: true, description: The part of an event's ID before the slash, schema: { $ref: '#/components/schemas/origin' } }
    seq: { name: seq, in: path, required: true, description: The part of an event's ID after the slash, schema: { type: integer, minimum: 1 } }
    file: { name: id, in: path, required: true, description: The ID of a file, schema: { $ref: '#/components/schemas/fileId' } }
    limit: { name: limit, in: query, schema: { $ref: '#/components/schemas/limit' } }
    key:
      name: Idempotency-Key
      in: header
      description: A request that is repeated with the same key has its effect once.
      schema: { $ref: '#/components/schemas/key' }
  responses:
    sent: { description: The event is stored, content: { application/json: { schema: { $ref: '#/components/schemas/server.sent' } } } }
    problem:
      description: An error
      headers:
        Retry-After: { description: 'Seconds, with 429 and 503', schema: { type: integer } }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/problem' } }
  schemas:
    problem:
      type: object
      required: [title, status, detail, code]
      properties:
        title: { type: string }
        status: { type: integer }
        detail: { type: string, description: Names the field and what is wrong with it }
        code: { type: string, description: An error code of the client protocol }
        retry_ms: { $ref: '#/components/schemas/ms' }
