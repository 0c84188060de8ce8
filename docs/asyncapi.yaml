asyncapi: 3.0.0
# The frames of the client protocol, for code generators, validators and mock servers. reference/protocol.md explains
# them. Tests in edge/wire check every frame, field, type and limit against the codec.
info:
  title: Parley client protocol
  version: '1'
  description: >-
    Each WebSocket message carries one frame: a JSON object whose `t` field is its type. A request has an `id`, which
    the response echoes as `re`. The first frame must be `hello` with a token. The protocol only ever gains optional
    fields and new frame types, so clients must ignore those they do not recognize. Text limits are measured in UTF-8
    bytes, not characters.
  license:
    name: Apache 2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
defaultContentType: application/json

servers:
  region:
    host: us-east.example.net
    protocol: wss
    description: Any node in any region. `GET /v1/locate` lists the other regions.

channels:
  socket:
    address: /v1/ws
    description: Uses the `parley.v1.json` subprotocol, which is also the default.
    bindings:
      ws:
        method: GET
    messages:
      client.hello: { $ref: '#/components/messages/client.hello' }
      client.send: { $ref: '#/components/messages/client.send' }
      client.history: { $ref: '#/components/messages/client.history' }
      client.list: { $ref: '#/components/messages/client.list' }
      client.info: { $ref: '#/components/messages/client.info' }
      client.create: { $ref: '#/components/messages/client.create' }
      client.members: { $ref: '#/components/messages/client.members' }
      client.add: { $ref: '#/components/messages/client.add' }
      client.remove: { $ref: '#/components/messages/client.remove' }
      client.rename: { $ref: '#/components/messages/client.rename' }
      client.topic: { $ref: '#/components/messages/client.topic' }
      client.configure: { $ref: '#/components/messages/client.configure' }
      client.delete_room: { $ref: '#/components/messages/client.delete_room' }
      client.report: { $ref: '#/components/messages/client.report' }
      client.ban: { $ref: '#/components/messages/client.ban' }
      client.unban: { $ref: '#/components/messages/client.unban' }
      client.bans: { $ref: '#/components/messages/client.bans' }
      client.rooms: { $ref: '#/components/messages/client.rooms' }
      client.join_room: { $ref: '#/components/messages/client.join_room' }
      client.pin: { $ref: '#/components/messages/client.pin' }
      client.unpin: { $ref: '#/components/messages/client.unpin' }
      client.pins: { $ref: '#/components/messages/client.pins' }
      client.role: { $ref: '#/components/messages/client.role' }
      client.block: { $ref: '#/components/messages/client.block' }
      client.unblock: { $ref: '#/components/messages/client.unblock' }
      client.add_bot: { $ref: '#/components/messages/client.add_bot' }
      client.list_bots: { $ref: '#/components/messages/client.list_bots' }
      client.remove_bot: { $ref: '#/components/messages/client.remove_bot' }
      client.renew_bot: { $ref: '#/components/messages/client.renew_bot' }
      client.room_bots: { $ref: '#/components/messages/client.room_bots' }
      client.revoke_bot: { $ref: '#/components/messages/client.revoke_bot' }
      client.file: { $ref: '#/components/messages/client.file' }
      client.profile: { $ref: '#/components/messages/client.profile' }
      client.users: { $ref: '#/components/messages/client.users' }
      client.find: { $ref: '#/components/messages/client.find' }
      client.add_records: { $ref: '#/components/messages/client.add_records' }
      client.records: { $ref: '#/components/messages/client.records' }
      client.activity: { $ref: '#/components/messages/client.activity' }
      client.search: { $ref: '#/components/messages/client.search' }
      client.invite: { $ref: '#/components/messages/client.invite' }
      client.invitations: { $ref: '#/components/messages/client.invitations' }
      client.uninvite: { $ref: '#/components/messages/client.uninvite' }
      client.join: { $ref: '#/components/messages/client.join' }
      client.push: { $ref: '#/components/messages/client.push' }
      client.unpush: { $ref: '#/components/messages/client.unpush' }
      client.notify: { $ref: '#/components/messages/client.notify' }
      client.mark: { $ref: '#/components/messages/client.mark' }
      client.thread: { $ref: '#/components/messages/client.thread' }
      client.threads: { $ref: '#/components/messages/client.threads' }
      client.typing: { $ref: '#/components/messages/client.typing' }
      client.signal: { $ref: '#/components/messages/client.signal' }
      client.call: { $ref: '#/components/messages/client.call' }
      client.ice: { $ref: '#/components/messages/client.ice' }
      client.watch: { $ref: '#/components/messages/client.watch' }
      client.unwatch: { $ref: '#/components/messages/client.unwatch' }
      client.ping: { $ref: '#/components/messages/client.ping' }
      server.welcome: { $ref: '#/components/messages/server.welcome' }
      server.conversations: { $ref: '#/components/messages/server.conversations' }
      server.conversation: { $ref: '#/components/messages/server.conversation' }
      server.members: { $ref: '#/components/messages/server.members' }
      server.event: { $ref: '#/components/messages/server.event' }
      server.sent: { $ref: '#/components/messages/server.sent' }
      server.bans: { $ref: '#/components/messages/server.bans' }
      server.rooms: { $ref: '#/components/messages/server.rooms' }
      server.page: { $ref: '#/components/messages/server.page' }
      server.gap: { $ref: '#/components/messages/server.gap' }
      server.mark: { $ref: '#/components/messages/server.mark' }
      server.thread: { $ref: '#/components/messages/server.thread' }
      server.threads: { $ref: '#/components/messages/server.threads' }
      server.thread_mark: { $ref: '#/components/messages/server.thread_mark' }
      server.typing: { $ref: '#/components/messages/server.typing' }
      server.signal: { $ref: '#/components/messages/server.signal' }
      server.ice: { $ref: '#/components/messages/server.ice' }
      server.presence: { $ref: '#/components/messages/server.presence' }
      server.bot: { $ref: '#/components/messages/server.bot' }
      server.bots: { $ref: '#/components/messages/server.bots' }
      server.profile: { $ref: '#/components/messages/server.profile' }
      server.profiles: { $ref: '#/components/messages/server.profiles' }
      server.records: { $ref: '#/components/messages/server.records' }
      server.records_changed: { $ref: '#/components/messages/server.records_changed' }
      server.invitation: { $ref: '#/components/messages/server.invitation' }
      server.invitations: { $ref: '#/components/messages/server.invitations' }
      server.activity: { $ref: '#/components/messages/server.activity' }
      server.found: { $ref: '#/components/messages/server.found' }
      server.notify: { $ref: '#/components/messages/server.notify' }
      server.pong: { $ref: '#/components/messages/server.pong' }
      server.ok: { $ref: '#/components/messages/server.ok' }
      server.error: { $ref: '#/components/messages/server.error' }
      server.outage: { $ref: '#/components/messages/server.outage' }
      server.goaway: { $ref: '#/components/messages/server.goaway' }

# Operations are described from the server's point of view: it receives requests and sends events.
operations:
  hello:
    action: receive
    summary: Opens a session, or renews the token of an open session.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.hello' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.welcome' }, { $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  send:
    action: receive
    summary: Sends an event to a conversation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.send' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.sent' }, { $ref: '#/channels/socket/messages/server.error' }]
  history:
    action: receive
    summary: Requests a page of events.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.history' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.page' }, { $ref: '#/channels/socket/messages/server.error' }]
  list:
    action: receive
    summary: Lists the user's conversations, most recently active first.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.list' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.conversations' }, { $ref: '#/channels/socket/messages/server.error' }]
  info:
    action: receive
    summary: Gets a conversation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.info' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.conversation' }, { $ref: '#/channels/socket/messages/server.error' }]
  create:
    action: receive
    summary: Creates a conversation, or returns it if it already exists.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.create' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.conversation' }, { $ref: '#/channels/socket/messages/server.error' }]
  members:
    action: receive
    summary: Lists the members of a conversation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.members' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.members' }, { $ref: '#/channels/socket/messages/server.error' }]
  add:
    action: receive
    summary: Adds users to a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.add' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  remove:
    action: receive
    summary: Removes users from a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.remove' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  rename:
    action: receive
    summary: Renames a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.rename' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  topic:
    action: receive
    summary: Sets a room's topic.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.topic' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  configure:
    action: receive
    summary: Changes a room's settings.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.configure' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  delete_room:
    action: receive
    summary: Permanently deletes a room with its messages and files.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.delete_room' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  report:
    action: receive
    summary: Reports a message to the administrators.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.report' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  ban:
    action: receive
    summary: Removes a user and their bots from a room, and keeps them out.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.ban' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  unban:
    action: receive
    summary: Lifts a ban.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.unban' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  bans:
    action: receive
    summary: Lists the users who are banned from a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.bans' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.bans' }, { $ref: '#/channels/socket/messages/server.error' }]
  rooms:
    action: receive
    summary: Lists or searches the public rooms of all regions.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.rooms' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.rooms' }, { $ref: '#/channels/socket/messages/server.error' }]
  join_room:
    action: receive
    summary: Joins a public room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.join_room' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.conversation' }, { $ref: '#/channels/socket/messages/server.error' }]
  pin:
    action: receive
    summary: Pins a message for all members of its conversation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.pin' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  unpin:
    action: receive
    summary: Unpins a message.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.unpin' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  pins:
    action: receive
    summary: Lists a conversation's pinned messages.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.pins' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.page' }, { $ref: '#/channels/socket/messages/server.error' }]
  role:
    action: receive
    summary: Changes the role of room members.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.role' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  block:
    action: receive
    summary: Blocks the other user in a direct conversation. They can no longer message this user or see their presence.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.block' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  unblock:
    action: receive
    summary: Unblocks a user.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.unblock' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  add_bot:
    action: receive
    summary: Creates a bot.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.add_bot' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.bot' }, { $ref: '#/channels/socket/messages/server.error' }]
  list_bots:
    action: receive
    summary: Lists the user's bots.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.list_bots' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.bots' }, { $ref: '#/channels/socket/messages/server.error' }]
  remove_bot:
    action: receive
    summary: Revokes a bot's access.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.remove_bot' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  renew_bot:
    action: receive
    summary: Gives a suspended bot a new token.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.renew_bot' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.bot' }, { $ref: '#/channels/socket/messages/server.error' }]
  room_bots:
    action: receive
    summary: Lists the bots in a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.room_bots' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.bots' }, { $ref: '#/channels/socket/messages/server.error' }]
  revoke_bot:
    action: receive
    summary: Deletes a bot that is limited to a room that the user owns.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.revoke_bot' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  file:
    action: receive
    summary: Checks whether the user can download a file. The HTTP API returns its URL.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.file' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  profile:
    action: receive
    summary: Updates the user's profile.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.profile' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  users:
    action: receive
    summary: Gets user profiles.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.users' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.profiles' }, { $ref: '#/channels/socket/messages/server.error' }]
  find:
    action: receive
    summary: Searches for users by name.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.find' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.profiles' }, { $ref: '#/channels/socket/messages/server.error' }]
  add_records:
    action: receive
    summary: Adds signed records to the set of the user or of an encrypted conversation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.add_records' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  records:
    action: receive
    summary: Requests sets of signed records.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.records' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.records' }, { $ref: '#/channels/socket/messages/server.error' }]
  activity:
    action: receive
    summary: Lists mentions, thread replies and reactions.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.activity' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.activity' }, { $ref: '#/channels/socket/messages/server.error' }]
  search:
    action: receive
    summary: Searches messages.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.search' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.found' }, { $ref: '#/channels/socket/messages/server.error' }]
  invite:
    action: receive
    summary: Creates an invitation to a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.invite' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.invitation' }, { $ref: '#/channels/socket/messages/server.error' }]
  invitations:
    action: receive
    summary: Lists a room's invitations.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.invitations' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.invitations' }, { $ref: '#/channels/socket/messages/server.error' }]
  uninvite:
    action: receive
    summary: Revokes an invitation.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.uninvite' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  join:
    action: receive
    summary: Accepts an invitation to a room.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.join' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.conversation' }, { $ref: '#/channels/socket/messages/server.error' }]
  push:
    action: receive
    summary: Adds a browser's Web Push subscription.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.push' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  unpush:
    action: receive
    summary: Removes a Web Push subscription.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.unpush' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  notify:
    action: receive
    summary: Updates conversation and notification settings, and returns all of them.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.notify' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.notify' }, { $ref: '#/channels/socket/messages/server.error' }]
  mark:
    action: receive
    summary: Reports how far the user has read.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.mark' }]
  thread:
    action: receive
    summary: Describes a thread, after following, unfollowing or marking it.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.thread' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.thread' }, { $ref: '#/channels/socket/messages/server.error' }]
  threads:
    action: receive
    summary: Lists the threads that the user follows.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.threads' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.threads' }, { $ref: '#/channels/socket/messages/server.error' }]
  typing:
    action: receive
    summary: Reports that the user is typing.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.typing' }]
  signal:
    action: receive
    summary: Passes a payload to other clients in a direct conversation, to set up a call. It may be lost.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.signal' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  call:
    action: receive
    summary: Records the start or the end of a call.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.call' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  ice:
    action: receive
    summary: Requests the servers for connecting to another client.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.ice' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ice' }, { $ref: '#/channels/socket/messages/server.error' }]
  watch:
    action: receive
    summary: Subscribes to the presence of users. The server sends the current status and every change.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.watch' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  unwatch:
    action: receive
    summary: Unsubscribes from the presence of users.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.unwatch' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.ok' }, { $ref: '#/channels/socket/messages/server.error' }]
  ping:
    action: receive
    summary: Checks the connection.
    channel: { $ref: '#/channels/socket' }
    messages: [{ $ref: '#/channels/socket/messages/client.ping' }]
    reply:
      channel: { $ref: '#/channels/socket' }
      messages: [{ $ref: '#/channels/socket/messages/server.pong' }, { $ref: '#/channels/socket/messages/server.error' }]
  tell:
    action: send
    summary: Frames that the server pushes without a request.
    channel: { $ref: '#/channels/socket' }
    messages:
      - $ref: '#/channels/socket/messages/server.event'
      - $ref: '#/channels/socket/messages/server.conversation'
      - $ref: '#/channels/socket/messages/server.gap'
      - $ref: '#/channels/socket/messages/server.mark'
      - $ref: '#/channels/socket/messages/server.thread_mark'
      - $ref: '#/channels/socket/messages/server.typing'
      - $ref: '#/channels/socket/messages/server.signal'
      - $ref: '#/channels/socket/messages/server.presence'
      - $ref: '#/channels/socket/messages/server.profile'
      - $ref: '#/channels/socket/messages/server.records_changed'
      - $ref: '#/channels/socket/messages/server.error'
      - $ref: '#/channels/socket/messages/server.outage'
      - $ref: '#/channels/socket/messages/server.goaway'

components:
  messages:
    client.hello:
      name: hello
      summary: Opens a session, or renews the token of an open session.
      payload: { $ref: '#/components/schemas/client.hello' }
    client.send:
      name: send
      summary: Sends an event to a conversation.
      payload: { $ref: '#/components/schemas/client.send' }
    client.history:
      name: history
      summary: Requests a page of events.
      payload: { $ref: '#/components/schemas/client.history' }
    client.list:
      name: list
      summary: Lists the user's conversations, most recently active first.
      payload: { $ref: '#/components/schemas/client.list' }
    client.info:
      name: info
      summary: Gets a conversation.
      payload: { $ref: '#/components/schemas/client.info' }
    client.create:
      name: create
      summary: Creates a conversation, or returns it if it already exists.
      payload: { $ref: '#/components/schemas/client.create' }
    client.members:
      name: members
      summary: Lists the members of a conversation.
      payload: { $ref: '#/components/schemas/client.members' }
    client.add:
      name: add
      summary: Adds users to a room.
      payload: { $ref: '#/components/schemas/client.add' }
    client.remove:
      name: remove
      summary: Removes users from a room.
      payload: { $ref: '#/components/schemas/client.remove' }
    client.rename:
      name: rename
      summary: Renames a room.
      payload: { $ref: '#/components/schemas/client.rename' }
    client.topic:
      name: topic
      summary: Sets a room's topic.
      payload: { $ref: '#/components/schemas/client.topic' }
    client.configure:
      name: configure
      summary: Changes a room's settings.
      payload: { $ref: '#/components/schemas/client.configure' }
    client.delete_room:
      name: delete_room
      summary: Permanently deletes a room with its messages and files.
      payload: { $ref: '#/components/schemas/client.delete_room' }
    client.report:
      name: report
      summary: Reports a message to the administrators.
      payload: { $ref: '#/components/schemas/client.report' }
    client.ban:
      name: ban
      summary: Removes a user and their bots from a room, and keeps them out.
      payload: { $ref: '#/components/schemas/client.ban' }
    client.unban:
      name: unban
      summary: Lifts a ban.
      payload: { $ref: '#/components/schemas/client.unban' }
    client.bans:
      name: bans
      summary: Lists the users who are banned from a room.
      payload: { $ref: '#/components/schemas/client.bans' }
    client.rooms:
      name: rooms
      summary: Lists or searches the public rooms of all regions.
      payload: { $ref: '#/components/schemas/client.rooms' }
    client.join_room:
      name: join_room
      summary: Joins a public room.
      payload: { $ref: '#/components/schemas/client.join_room' }
    client.pin:
      name: pin
      summary: Pins a message for all members of its conversation.
      payload: { $ref: '#/components/schemas/client.pin' }
    client.unpin:
      name: unpin
      summary: Unpins a message.
      payload: { $ref: '#/components/schemas/client.unpin' }
    client.pins:
      name: pins
      summary: Lists a conversation's pinned messages.
      payload: { $ref: '#/components/schemas/client.pins' }
    client.role:
      name: role
      summary: Changes the role of room members.
      payload: { $ref: '#/components/schemas/client.role' }
    client.block:
      name: block
      summary: Blocks the other user in a direct conversation. They can no longer message this user or see their presence.
      payload: { $ref: '#/components/schemas/client.block' }
    client.unblock:
      name: unblock
      summary: Unblocks a user.
      payload: { $ref: '#/components/schemas/client.unblock' }
    client.add_bot:
      name: add_bot
      summary: Creates a bot.
      payload: { $ref: '#/components/schemas/client.add_bot' }
    client.list_bots:
      name: list_bots
      summary: Lists the user's bots.
      payload: { $ref: '#/components/schemas/client.list_bots' }
    client.remove_bot:
      name: remove_bot
      summary: Revokes a bot's access.
      payload: { $ref: '#/components/schemas/client.remove_bot' }
    client.renew_bot:
      name: renew_bot
      summary: Gives a suspended bot a new token.
      payload: { $ref: '#/components/schemas/client.renew_bot' }
    client.room_bots:
      name: room_bots
      summary: Lists the bots in a room.
      payload: { $ref: '#/components/schemas/client.room_bots' }
    client.revoke_bot:
      name: revoke_bot
      summary: Deletes a bot that is limited to a room that the user owns.
      payload: { $ref: '#/components/schemas/client.revoke_bot' }
    client.file:
      name: file
      summary: Checks whether the user can download a file.
      payload: { $ref: '#/components/schemas/client.file' }
    client.profile:
      name: profile
      summary: Updates the user's profile.
      payload: { $ref: '#/components/schemas/client.profile' }
    client.users:
      name: users
      summary: Gets user profiles.
      payload: { $ref: '#/components/schemas/client.users' }
    client.find:
      name: find
      summary: Searches for users by name.
      payload: { $ref: '#/components/schemas/client.find' }
    client.add_records:
      name: add_records
      summary: Adds signed records to the set of the user or of an encrypted conversation.
      payload: { $ref: '#/components/schemas/client.add_records' }
    client.records:
      name: records
      summary: Requests sets of signed records.
      payload: { $ref: '#/components/schemas/client.records' }
    client.activity:
      name: activity
      summary: Lists mentions, thread replies and reactions.
      payload: { $ref: '#/components/schemas/client.activity' }
    client.search:
      name: search
      summary: Searches messages.
      payload: { $ref: '#/components/schemas/client.search' }
    client.invite:
      name: invite
      summary: Creates an invitation to a room.
      payload: { $ref: '#/components/schemas/client.invite' }
    client.invitations:
      name: invitations
      summary: Lists a room's invitations.
      payload: { $ref: '#/components/schemas/client.invitations' }
    client.uninvite:
      name: uninvite
      summary: Revokes an invitation.
      payload: { $ref: '#/components/schemas/client.uninvite' }
    client.join:
      name: join
      summary: Accepts an invitation to a room.
      payload: { $ref: '#/components/schemas/client.join' }
    client.push:
      name: push
      summary: Adds a browser's Web Push subscription.
      payload: { $ref: '#/components/schemas/client.push' }
    client.unpush:
      name: unpush
      summary: Removes a Web Push subscription.
      payload: { $ref: '#/components/schemas/client.unpush' }
    client.notify:
      name: notify
      summary: Updates conversation and notification settings, and returns all of them.
      payload: { $ref: '#/components/schemas/client.notify' }
    client.mark:
      name: mark
      summary: Reports how far the user has read.
      payload: { $ref: '#/components/schemas/client.mark' }
    client.thread:
      name: thread
      summary: Describes a thread, after following, unfollowing or marking it.
      payload: { $ref: '#/components/schemas/client.thread' }
    client.threads:
      name: threads
      summary: Lists the threads that the user follows.
      payload: { $ref: '#/components/schemas/client.threads' }
    client.signal:
      name: signal
      summary: Passes a payload to other clients in a direct conversation, to set up a call. It may be lost.
      payload: { $ref: '#/components/schemas/client.signal' }
    client.call:
      name: call
      summary: Records the start or the end of a call.
      payload: { $ref: '#/components/schemas/client.call' }
    client.ice:
      name: ice
      summary: Requests the servers for connecting to another client.
      payload: { $ref: '#/components/schemas/client.ice' }
    client.typing:
      name: typing
      summary: Reports that the user is typing.
      payload: { $ref: '#/components/schemas/client.typing' }
    client.watch:
      name: watch
      summary: Subscribes to the presence of users. The server sends the current status and every change.
      payload: { $ref: '#/components/schemas/client.watch' }
    client.unwatch:
      name: unwatch
      summary: Unsubscribes from the presence of users.
      payload: { $ref: '#/components/schemas/client.unwatch' }
    client.ping:
      name: ping
      summary: Checks the connection.
      payload: { $ref: '#/components/schemas/client.ping' }
    server.welcome:
      name: welcome
      summary: The response to the `hello` that opens a session.
      payload: { $ref: '#/components/schemas/server.welcome' }
    server.conversations:
      name: conversations
      summary: The response to `list`.
      payload: { $ref: '#/components/schemas/server.conversations' }
    server.conversation:
      name: conversation
      summary: Describes a conversation. Without `re`, it announces a conversation that the user has joined.
      payload: { $ref: '#/components/schemas/server.conversation' }
    server.members:
      name: members
      summary: The response to `members`.
      payload: { $ref: '#/components/schemas/server.members' }
    server.event:
      name: event
      summary: An event in a conversation.
      payload: { $ref: '#/components/schemas/server.event' }
    server.sent:
      name: sent
      summary: Acknowledges that the message is durably stored.
      payload: { $ref: '#/components/schemas/server.sent' }
    server.bans:
      name: bans
      summary: The response to `bans`.
      payload: { $ref: '#/components/schemas/server.bans' }
    server.rooms:
      name: rooms
      summary: The response to `rooms`.
      payload: { $ref: '#/components/schemas/server.rooms' }
    server.page:
      name: page
      summary: The response to `history` or `pins`.
      payload: { $ref: '#/components/schemas/server.page' }
    server.gap:
      name: gap
      summary: The client missed too many events to replay. Fetch them with `history`.
      payload: { $ref: '#/components/schemas/server.gap' }
    server.mark:
      name: mark
      summary: A member's read mark.
      payload: { $ref: '#/components/schemas/server.mark' }
    server.thread:
      name: thread
      summary: The response to `thread`.
      payload: { $ref: '#/components/schemas/server.thread' }
    server.threads:
      name: threads
      summary: The response to `threads`.
      payload: { $ref: '#/components/schemas/server.threads' }
    server.thread_mark:
      name: thread_mark
      summary: The user has followed, unfollowed or read a thread.
      payload: { $ref: '#/components/schemas/server.thread_mark' }
    server.signal:
      name: signal
      summary: A signal from another client.
      payload: { $ref: '#/components/schemas/server.signal' }
    server.ice:
      name: ice
      summary: The servers for connecting to another client.
      payload: { $ref: '#/components/schemas/server.ice' }
    server.typing:
      name: typing
      summary: A member is typing.
      payload: { $ref: '#/components/schemas/server.typing' }
    server.presence:
      name: presence
      summary: A user's presence.
      payload: { $ref: '#/components/schemas/server.presence' }
    server.bot:
      name: bot
      summary: Describes a bot. The response to `add_bot` or `renew_bot` includes its token.
      payload: { $ref: '#/components/schemas/server.bot' }
    server.bots:
      name: bots
      summary: The response to `list_bots` or `room_bots`.
      payload: { $ref: '#/components/schemas/server.bots' }
    server.profile:
      name: profile
      summary: A user changed their profile.
      payload: { $ref: '#/components/schemas/server.profile' }
    server.profiles:
      name: profiles
      summary: The response to `users` or `find`.
      payload: { $ref: '#/components/schemas/server.profiles' }
    server.records:
      name: records
      summary: The response to `records`.
      payload: { $ref: '#/components/schemas/server.records' }
    server.records_changed:
      name: records_changed
      summary: A watched set of signed records has changed. This ends the watch, so request the set again.
      payload: { $ref: '#/components/schemas/server.records_changed' }
    server.invitation:
      name: invitation
      summary: The response to `invite`.
      payload: { $ref: '#/components/schemas/server.invitation' }
    server.invitations:
      name: invitations
      summary: The response to `invitations`.
      payload: { $ref: '#/components/schemas/server.invitations' }
    server.activity:
      name: activity
      summary: The response to `activity`.
      payload: { $ref: '#/components/schemas/server.activity' }
    server.found:
      name: found
      summary: The response to `search`.
      payload: { $ref: '#/components/schemas/server.found' }
    server.notify:
      name: notify
      summary: The user's conversation and notification settings.
      payload: { $ref: '#/components/schemas/server.notify' }
    server.pong:
      name: pong
      summary: The response to `ping`.
      payload: { $ref: '#/components/schemas/server.pong' }
    server.ok:
      name: ok
      summary: Success.
      payload: { $ref: '#/components/schemas/server.ok' }
    server.error:
      name: error
      summary: A request failed, or a frame without an `id` was rejected.
      payload: { $ref: '#/components/schemas/server.error' }
    server.outage:
      name: outage
      summary: Names the conversations that are temporarily unavailable. Sent only to clients that set `partial` in `hello`.
      payload: { $ref: '#/components/schemas/server.outage' }
    server.goaway:
      name: goaway
      summary: The server is about to close the connection.
      payload: { $ref: '#/components/schemas/server.goaway' }

  schemas:
    # ---- shared types
    id: { type: integer, minimum: 1, maximum: 9007199254740991, description: A request ID. Must be unique among pending requests. }
    count: { type: integer, minimum: 0, maximum: 9007199254740991 }
    ms: { type: integer, minimum: 0, maximum: 9007199254740991, description: 'A duration or a Unix timestamp, in milliseconds.' }
    limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
    conv: { type: string, pattern: '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$', description: 'A conversation ID. A room that is pinned to a zone has a UUIDv8. The version digit of an encrypted conversation is `c`, `d` or `e`.' }
    user: { type: string, pattern: '^[A-Za-z0-9._:@-]{1,64}$' }
    botName: { type: string, pattern: '^[A-Za-z0-9._@-]{1,32}$' }
    typedName: { type: string, minLength: 1, maxLength: 128, description: 'A username in any case or, with `display_names`, a display name.' }
    typedNames: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/typedName' }, description: 'At most 20 of the names in a request can be something other than an exact username.' }
    displayNames: { type: boolean, default: false, description: 'A person has typed the names, so they may be display names too.' }
    users: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/user' } }
    region: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$' }
    origin: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}$', description: Identifies the commit log that accepted an event. }
    eventId: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}/[1-9][0-9]{0,15}$', description: 'An event ID, as `origin/seq`.' }
    cursor:
      type: string
      pattern: '^([a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15})(,[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15}))*)?$'
      description: A reader's position in a conversation, as up to 64 `origin:seq` pairs sorted by origin.
    key: { type: string, pattern: '^[ -~]{1,64}$', description: 'An idempotency key. Must be unique across all of a user''s devices. Reusing it in the same conversation with other content is a `conflict`.' }
    text: { type: string, maxLength: 16384 }
    data: { type: string, contentEncoding: base64, pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$', maxLength: 87384, description: 'Up to 64 KiB of arbitrary binary data. It is opaque to the server. Webhooks use it for a layout, and encrypted conversations for the ciphertext.' }
    mentions: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/user' }, description: 'The users mentioned in the text, or `@room` for all members. `@active` is for the members who are active, and the server neither counts it nor notifies of it. The server corrects the case of usernames, stores `@here` and `@channel` as `@room`, and ignores non-members. An edit replaces the list.' }
    convKind: { type: string, enum: [dm, room] }
    fileId: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,40}$', description: The ID of an uploaded file. }
    original:
      type: object
      description: 'The message to forward. The request must repeat its latest text and all its files, and cannot have `data`.'
      required: [conv, ref]
      properties:
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    uploadedFile:
      type: object
      required: [id]
      properties:
        id: { $ref: '#/components/schemas/fileId' }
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
    dmSettings:
      type: object
      description: 'The user''s own settings for a direct conversation. Included once the user has hidden or blocked the conversation. The other user is not told.'
      required: [left, blocked]
      properties:
        left: { type: boolean, description: The conversation is hidden from lists until a new event arrives. }
        blocked: { type: boolean, description: 'The other user cannot send messages to the conversation. They can still delete their own messages.' }
    place:
      type: object
      required: [name, url]
      properties:
        name: { $ref: '#/components/schemas/region' }
        url: { type: string, format: uri, description: 'A base URL, as `https://host[:port]`.' }
    invitationToken: { type: string, maxLength: 128 }
    profile:
      type: object
      required: [user, name]
      properties:
        user: { $ref: '#/components/schemas/user' }
        name: { type: string, description: The display name. Empty if the user has not set one. }
        picture: { type: string, description: 'The path of the profile image, relative to any region''s URL. The path changes when the image does.' }
        bot: { type: boolean, description: The user is or was a bot. Omitted for people. }
        deactivated: { type: boolean, description: The user's account is deactivated. }
        status: { type: string, description: The user's status text. }
        status_until: { type: integer, description: 'When the status expires, in Unix milliseconds. No frame announces the expiry.' }
        time_zone: { type: string, description: 'An IANA time zone, for showing the user''s local time.' }
        hide_time: { type: boolean, description: The user doesn't share their local time. }
    bannedUser:
      type: object
      required: [user, by, ts]
      properties:
        user: { $ref: '#/components/schemas/user' }
        by: { type: string, description: 'An owner, or `@admin`.' }
        ts: { type: integer, description: Unix milliseconds. }
    member:
      type: object
      required: [user, home]
      properties:
        user: { $ref: '#/components/schemas/user' }
        home: { $ref: '#/components/schemas/region' }
        role: { type: string, description: '`owner` or `member`. Omitted inside a `conversation` frame.' }

    memberMark:
      type: object
      required: [from, upto]
      properties:
        from: { $ref: '#/components/schemas/user' }
        upto: { $ref: '#/components/schemas/cursor' }

    # ---- frames from the client
    client.hello:
      type: object
      required: [t, id, token]
      properties:
        t: { const: hello }
        id: { $ref: '#/components/schemas/id' }
        token: { type: string, minLength: 1, maxLength: 16384, description: 'A later `hello` with the token of another user is `forbidden`.' }
        device: { type: string, maxLength: 128 }
        cursors: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/cursor' }, description: 'List the most recently active conversations first. If a cursor is ahead of the region, delivery resumes after the cursor.' }
        merge_marks: { type: boolean, description: The client supports `others` in `mark` frames. }
        requests_only: { type: boolean, description: 'The session only handles requests. It receives no events, read marks or typing indicators. It also receives no signals, does not count as online, and can start during a partial outage without `partial`.' }
        partial: { type: boolean, description: The client supports `incomplete` in `welcome` and `outage` frames. }
        calls: { type: boolean, description: The client wants `signal` frames. }
        listening_ms: { type: integer, minimum: 0, maximum: 9007199254740991, description: For how long the client has wanted to be connected without a break. }
    client.send:
      type: object
      required: [t, id, conv, key]
      properties:
        t: { const: send }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        key: { $ref: '#/components/schemas/key' }
        kind: { type: string, enum: [message, edit, delete, reaction], default: message }
        text: { $ref: '#/components/schemas/text' }
        data: { $ref: '#/components/schemas/data' }
        ref: { $ref: '#/components/schemas/eventId' }
        thread: { $ref: '#/components/schemas/eventId', description: 'The `thread` of the event in `ref`, if it has one. The server needs it for events from before its region had the conversation.' }
        in_thread: { $ref: '#/components/schemas/inThread' }
        files: { type: array, maxItems: 10, description: Uploaded files to attach to the message., items: { $ref: '#/components/schemas/uploadedFile' } }
        mentions: { $ref: '#/components/schemas/mentions' }
        forward: { $ref: '#/components/schemas/original' }
    client.history:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: history }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        before: { $ref: '#/components/schemas/eventId', description: 'Page backward from this event. Without `before` and `after`, the page ends at the newest event.' }
        after: { $ref: '#/components/schemas/cursor', description: 'Page forward from this cursor.' }
        limit: { $ref: '#/components/schemas/limit' }
        thread: { $ref: '#/components/schemas/eventId', description: 'Return only the thread that contains this event. `dup` events are resolved to the copy that remains.' }
        message: { $ref: '#/components/schemas/eventId', description: 'Return only this message, with its latest text. The page is empty if it was deleted.' }
    client.list:
      type: object
      required: [t, id]
      properties:
        t: { const: list }
        partial: { type: boolean, description: Return an incomplete list instead of an error while a part of the region is unavailable. }
        id: { $ref: '#/components/schemas/id' }
        after: { $ref: '#/components/schemas/conv', description: 'The last conversation on the previous page. On one connection, the list keeps its initial order and returns every conversation that existed then, possibly twice. On a new connection, naming a conversation that the user has left restarts the list.' }
        limit: { $ref: '#/components/schemas/limit' }
    client.info:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: info }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.create:
      type: object
      required: [t, id, kind, members]
      properties:
        t: { const: create }
        id: { $ref: '#/components/schemas/id' }
        kind: { $ref: '#/components/schemas/convKind' }
        name: { type: string, maxLength: 256 }
        members: { type: array, maxItems: 200, items: { $ref: '#/components/schemas/typedName' } }
        display_names: { $ref: '#/components/schemas/displayNames' }
        key: { $ref: '#/components/schemas/key', description: 'Makes the request idempotent for the same user and `zone`. Reusing the key of a room that everyone has left is `forbidden`.' }
        zone: { type: string, pattern: '^[a-z][a-z0-9-]{0,31}$', description: 'Permanently pins the room to one of the `zones` in `welcome`. A standby outside the zone does not list the room, and responds to requests for it with `unavailable`.' }
        public: { type: boolean, description: Everyone can find and join the room. }
        announcement: { type: boolean, description: Only owners can post. }
        encrypted: { type: boolean, description: 'Makes it end-to-end encrypted, for good. A room then needs a `key`.' }
    client.members:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: members }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/user' }
        limit: { $ref: '#/components/schemas/limit' }
    client.add:
      type: object
      required: [t, id, conv, users]
      properties:
        t: { const: add }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/typedNames' }
        display_names: { $ref: '#/components/schemas/displayNames' }
    client.remove:
      type: object
      description: 'Name yourself to leave a room, which is idempotent, or to hide a direct conversation.'
      required: [t, id, conv, users]
      properties:
        t: { const: remove }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/users' }
    client.rename:
      type: object
      required: [t, id, conv, name]
      properties:
        t: { const: rename }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        name: { type: string, maxLength: 256 }
    client.topic:
      type: object
      required: [t, id, conv, topic]
      properties:
        t: { const: topic }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        topic: { type: string, maxLength: 1024 }
    client.configure:
      type: object
      description: 'Set at least one of `public`, `announcement` and `archived`.'
      required: [t, id, conv]
      properties:
        t: { const: configure }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        public: { type: boolean, description: Everyone can find and join the room. }
        announcement: { type: boolean, description: Only owners can post. }
        archived: { type: boolean, description: The room is read-only. }
    client.delete_room:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: delete_room }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.report:
      type: object
      description: 'Repeating a report has no effect while it is open.'
      required: [t, id, conv, ref, reason]
      properties:
        t: { const: report }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
        reason: { type: string, enum: [spam, harassment, inappropriate, other] }
        text: { type: string, maxLength: 16384, description: What the reporter has decrypted. Only in an encrypted conversation. }
    client.add_records:
      type: object
      required: [t, id, records]
      properties:
        t: { const: add_records }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv', description: Omit it for the user's own set. }
        records: { type: array, minItems: 1, maxItems: 100, items: { $ref: '#/components/schemas/signedRecord' }, description: Up to 192 KiB in all. }
        replace: { type: boolean, description: 'Uses the reserve of the user''s set, if the records don''t fit otherwise. It removes nothing.' }
    client.records:
      type: object
      required: [t, id, sets]
      properties:
        t: { const: records }
        id: { $ref: '#/components/schemas/id' }
        sets: { type: array, minItems: 1, maxItems: 200, items: { $ref: '#/components/schemas/recordQuery' } }
        watch: { type: boolean, description: Subscribes the session to the next `records_changed` of each set. }
    signedRecord: { type: string, pattern: '^[A-Za-z0-9_.-]+$', maxLength: 65536, description: A JWS in compact form. }
    recordQuery:
      type: object
      description: Has either `user` or `conv`.
      properties:
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
        digest: { type: string, description: The `digest` of the copy that the client has. }
        after: { type: string, description: The `after` of the previous page. }
    client.ban:
      type: object
      required: [t, id, conv, user]
      properties:
        t: { const: ban }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        user: { $ref: '#/components/schemas/user' }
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
        after: { $ref: '#/components/schemas/user' }
        limit: { $ref: '#/components/schemas/limit' }
    client.join_room:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: join_room }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
    client.rooms:
      type: object
      required: [t, id]
      properties:
        t: { const: rooms }
        id: { $ref: '#/components/schemas/id' }
        query: { type: string, maxLength: 200, description: 'Words that must all occur in the name or topic. Case, accents and a leading `#` are ignored.' }
        after: { type: string, maxLength: 8192, description: The `next` of the previous page. }
        limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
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
        after: { $ref: '#/components/schemas/eventId', description: The last message on the previous page. }
        limit: { $ref: '#/components/schemas/limit' }
    client.role:
      type: object
      required: [t, id, conv, users, role]
      properties:
        t: { const: role }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        users: { $ref: '#/components/schemas/users' }
        role: { type: string, enum: [owner, member] }
    client.block:
      type: object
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
    client.add_bot:
      type: object
      required: [t, id, name]
      properties:
        t: { const: add_bot }
        id: { $ref: '#/components/schemas/id' }
        name: { $ref: '#/components/schemas/botName' }
        convs: { type: array, maxItems: 50, items: { $ref: '#/components/schemas/conv' }, description: Rooms that the user owns. The bot is added to these rooms and cannot access any others. }
        access: { type: string, enum: [read, write], description: Defaults to both read and write access. }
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
    client.room_bots:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: room_bots }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        after: { $ref: '#/components/schemas/user', description: The `next` of the previous page. }
    client.revoke_bot:
      type: object
      required: [t, id, conv, user]
      properties:
        t: { const: revoke_bot }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        user: { $ref: '#/components/schemas/user' }
    client.file:
      type: object
      required: [t, id, conv, file]
      properties:
        t: { const: file }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        file: { $ref: '#/components/schemas/fileId' }
    client.profile:
      type: object
      required: [t, id]
      properties:
        t: { const: profile }
        id: { $ref: '#/components/schemas/id' }
        name: { type: string, maxLength: 128, description: 'The display name. Omit it to keep the current name, or send an empty string to remove it.' }
        picture: { type: string, maxLength: 32768, description: 'A PNG, JPEG, GIF or WebP image as a data URL. An empty string removes the image. The image can have up to 2,048 pixels per side, and a JPEG up to 64 scans.' }
        status: { type: string, maxLength: 400, description: 'One line of text. An empty string removes the status.' }
        status_until: { type: integer, minimum: 0, maximum: 9007199254740991, description: 'With `status`, when it expires, in Unix milliseconds. At most 10 years ahead.' }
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
      description: 'Omits deactivated users, and erased users until they set a profile again. If only contacts can be found, they are taken from up to 1,000 matches per shard.'
      required: [t, id, text]
      properties:
        t: { const: find }
        id: { $ref: '#/components/schemas/id' }
        text: { type: string, maxLength: 128, description: 'Each word must match the start of a word in a display name or username. A word of three or more letters can match anywhere. Case and accents are ignored.' }
        limit: { type: integer, minimum: 1, maximum: 50, default: 50 }
    client.activity:
      type: object
      required: [t, id]
      properties:
        t: { const: activity }
        id: { $ref: '#/components/schemas/id' }
        kind: { type: string, enum: [mention, reply, reaction], description: 'List only items of this kind. Without it, a reply that mentions the user is listed only as a `mention`.' }
        unread: { type: boolean, description: List only unread items. }
        after: { type: string, maxLength: 128, description: The `next` value from the previous page. }
        limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
    client.search:
      type: object
      description: 'Fails with `unsupported` if search is disabled, and with `unavailable` if the index is unusable.'
      required: [t, id, query]
      properties:
        t: { const: search }
        id: { $ref: '#/components/schemas/id' }
        query: { type: string, maxLength: 512, description: 'Words, "quoted phrases" and the filters from:, in:, before:, after:, on: and has:. Up to 50 words. Curly quotes and guillemets also enclose a phrase. `before:` and `after:` also take a time, such as 2026-12-24T18:00:00+01:00. `from:me` is the user who searches, unless a contact has that name. Invisible characters are ignored, digits match in any script, and Arabic matches with or without the prefixes ال, و, بال, كال, فال and لل.' }
        conv: { $ref: '#/components/schemas/conv', description: Search only this conversation. }
        order: { type: string, enum: [newest, best], default: newest, description: '`best` ranks the latest 10,000 matches by word frequency and adjacency.' }
        after: { type: string, maxLength: 128, description: The `after` value from the previous page. }
        limit: { type: integer, minimum: 1, maximum: 200, default: 50 }
        time_zone: { type: string, maxLength: 64, default: UTC, description: 'The time zone of the days in `query`, as an IANA name or an offset such as +01:00.' }
    client.invite:
      type: object
      required: [t, id, conv]
      properties:
        t: { const: invite }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        uses: { type: integer, minimum: 1, maximum: 100000, default: 100, description: The maximum number of users who can join. }
        expires: { $ref: '#/components/schemas/ms', description: 'When the invitation expires, at most a year from now. Defaults to seven days from now.' }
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
      description: 'Owners can revoke any invitation to the room, and other members their own.'
      required: [t, id, conv, token]
      properties:
        t: { const: uninvite }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        token: { $ref: '#/components/schemas/invitationToken' }
    client.join:
      type: object
      description: 'The response arrives once the user''s own region has the room. Each node admits about 2,500 users per second by one invitation.'
      required: [t, id, invitation]
      properties:
        t: { const: join }
        id: { $ref: '#/components/schemas/id' }
        invitation: { $ref: '#/components/schemas/invitationToken' }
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
        ref: { $ref: '#/components/schemas/eventId', description: 'The first unread message with `marked_unread`, or the message that `saved` applies to.' }
        saved: { type: boolean, description: 'Whether `ref` is one of the user''s saved messages. A user can save 500 messages. Only the ID is stored, so read the message with `history`.' }
        quiet: { $ref: '#/components/schemas/quietHours', description: Set to null or an empty object to turn off quiet hours. }
        email: { $ref: '#/components/schemas/email' }
        email_code: { $ref: '#/components/schemas/emailCode' }
    client.mark:
      type: object
      required: [t, conv, upto]
      properties:
        t: { const: mark }
        conv: { $ref: '#/components/schemas/conv' }
        upto: { $ref: '#/components/schemas/cursor', description: 'The read mark only moves forward, and never past the events that exist.' }
        room_only: { $ref: '#/components/schemas/roomOnly' }
    client.thread:
      type: object
      description: 'The user''s state is private. It is kept for their 500 most recently active threads in a conversation, and may be dropped once the root and all replies are deleted or have expired.'
      required: [t, id, conv, root]
      properties:
        t: { const: thread }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId', description: Any event in the thread. }
        follow: { type: boolean }
        upto: { $ref: '#/components/schemas/cursor', description: How far the user has read the thread. }
    client.threads:
      type: object
      description: 'Lists the threads by their latest reply, and up to 2,000 from each shard.'
      required: [t, id]
      properties:
        t: { const: threads }
        id: { $ref: '#/components/schemas/id' }
        unread: { type: boolean, description: List only threads with unread replies. }
        after: { type: string, maxLength: 256, description: The `next` of the previous page. }
        limit: { $ref: '#/components/schemas/limit' }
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
      description: 'A repeated report gets `ok`. Calls are exported, retained and erased like messages, but cannot be edited or found by search.'
      required: [t, id, conv, call, state]
      properties:
        t: { const: call }
        id: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        call: { type: string, pattern: '^[A-Za-z0-9_-]{1,48}$', description: The ID that the caller has chosen. }
        state: { type: string, enum: [started, answered, missed, declined, ended] }
        reports_answer: { type: boolean, description: 'With `started`: the server records a missed call unless `answered` or an end follows within 75 s. It records none if the node stops too.' }
        video: { type: boolean }
        seconds: { type: integer, minimum: 0, maximum: 604800, description: 'The duration, with `ended`.' }
    client.ice:
      type: object
      required: [t, id]
      properties:
        t: { const: ice }
        id: { $ref: '#/components/schemas/id' }
    client.typing:
      type: object
      required: [t, conv]
      properties:
        t: { const: typing }
        conv: { $ref: '#/components/schemas/conv' }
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
    wait:
      description: How long a message waited for `sent`, retries and reconnects included. It is reported once.
      type: object
      required: [ms]
      properties:
        ms: { type: integer, minimum: 0, maximum: 9007199254740991, description: The server ignores less than 1000. }
        node: { type: string, maxLength: 63, description: The `node` of the latest `welcome` when the wait began. }
    client.ping:
      type: object
      required: [t, id]
      properties:
        t: { const: ping }
        id: { $ref: '#/components/schemas/id' }
        rtt: { type: object, propertyNames: { $ref: '#/components/schemas/region' }, additionalProperties: { type: number, minimum: 0 }, description: 'The round trip that the client measured to each region, in milliseconds.' }
        waits: { type: array, maxItems: 100, items: { $ref: '#/components/schemas/wait' } }
        away: { type: boolean, description: 'The user is not active on this client.' }

    # ---- frames from the server
    server.welcome:
      type: object
      required: [t, re, user, session, region, home, node, heartbeat_ms, conversations, more, limits]
      properties:
        t: { const: welcome }
        re: { $ref: '#/components/schemas/id' }
        user: { $ref: '#/components/schemas/user' }
        session: { type: string }
        region: { $ref: '#/components/schemas/region', description: 'The region that the client is connected to.' }
        home: { $ref: '#/components/schemas/region', description: 'The user''s home region, or the standby that serves them.' }
        node: { type: string }
        heartbeat_ms: { $ref: '#/components/schemas/ms' }
        conversations: { type: array, items: { $ref: '#/components/schemas/server.conversation' }, description: 'The 200 most recently active conversations.' }
        more: { type: boolean }
        limits: { $ref: '#/components/schemas/limits' }
        calls: { type: boolean, description: This user can make calls. }
        better: { $ref: '#/components/schemas/place', description: 'A region that may be nearer to the client.' }
        push_key: { type: string, description: 'The public key for `PushManager.subscribe`, in base64url. Omitted if notifications are disabled on the server.' }
        zones: { type: array, items: { type: string }, description: The zones that the user can pin a new room to. }
        encryption: { type: boolean, description: End-to-end encrypted conversations are available. }
        incomplete: { type: boolean, description: 'Conversations may be missing, because a part of the region is unavailable. A `goaway` follows when they are back.' }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time. Only with `incomplete`.' }
    server.conversations:
      type: object
      required: [t, re, conversations, more]
      properties:
        t: { const: conversations }
        re: { $ref: '#/components/schemas/id' }
        conversations: { type: array, items: { $ref: '#/components/schemas/server.conversation' } }
        more: { type: boolean }
        incomplete: { type: boolean, description: 'Conversations may be missing, because a part of the region is unavailable.' }
    server.conversation:
      type: object
      required: [t, id, kind, name, member_count, head, read]
      properties:
        t: { const: conversation }
        re: { $ref: '#/components/schemas/id' }
        id: { $ref: '#/components/schemas/conv' }
        kind: { $ref: '#/components/schemas/convKind' }
        name: { type: string }
        topic: { type: string, description: The room's topic. }
        retention_days: { type: integer, minimum: 1, description: For how many days messages are kept. Absent for forever. }
        expired_before: { type: integer, description: 'Unix milliseconds. Earlier messages have expired: hide them, and delete cached copies. The announcement of a new conversation has neither this field nor `retention_days`.' }
        zone: { type: string, description: The zone that the room is pinned to. Only regions in that zone store the room. }
        public: { type: boolean, description: Everyone can find and join the room. }
        announcement: { type: boolean, description: Only owners can post. }
        archived: { type: boolean, description: The room is read-only. }
        encrypted: { type: boolean, description: It is end-to-end encrypted. }
        direct: { type: boolean, description: 'It is the encrypted direct conversation of its `members`, although its `kind` is `room`. Its `name` is for clients that do not know this field.' }
        members: { type: array, items: { $ref: '#/components/schemas/member' }, description: 'Only for a direct conversation.' }
        member_count: { $ref: '#/components/schemas/count' }
        head: { $ref: '#/components/schemas/cursor' }
        read: { $ref: '#/components/schemas/cursor' }
        last: { $ref: '#/components/schemas/server.event', description: 'The latest event, for a list of conversations, with the text and data of its latest edit. A call appears as a `message` with a text such as "Missed voice call", but keeps its `kind` in an encrypted conversation.' }
        last_in_room: { $ref: '#/components/schemas/server.event', description: 'The latest event that the room shows, if `last` stays in its thread.' }
        role: { type: string, description: 'The user''s role in the room, `owner` or `member`.' }
        blocked: { type: boolean, description: The user has blocked the other user in this direct conversation. }
        unread: { $ref: '#/components/schemas/unread' }
    room:
      type: object
      required: [id, name, member_count]
      properties:
        id: { $ref: '#/components/schemas/conv' }
        name: { type: string }
        topic: { type: string }
        zone: { type: string, description: The zone that the room is pinned to. }
        member_count: { $ref: '#/components/schemas/count' }
        announcement: { type: boolean, description: Only owners can post. }
        joined: { type: boolean, description: The user is a member. }
    server.rooms:
      type: object
      required: [t, re, rooms]
      properties:
        t: { const: rooms }
        re: { $ref: '#/components/schemas/id' }
        rooms: { type: array, items: { $ref: '#/components/schemas/room' } }
        next: { type: string, description: The `after` of the next page. Absent on the last page. }
        unreachable: { type: array, items: { $ref: '#/components/schemas/region' }, description: 'Unreachable regions, whose rooms may be missing. A region is listed if it is known to be down, or does not respond within 4 s.' }
    server.members:
      type: object
      required: [t, re, conv, members, more]
      properties:
        t: { const: members }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        members: { type: array, items: { $ref: '#/components/schemas/member' } }
        more: { type: boolean }
    server.bans:
      type: object
      required: [t, re, conv, bans, more]
      properties:
        t: { const: bans }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        bans: { type: array, items: { $ref: '#/components/schemas/bannedUser' } }
        more: { type: boolean }
    server.event:
      type: object
      required: [t, conv, origin, seq, ts, n, from, key, kind]
      properties:
        t: { const: event }
        conv: { $ref: '#/components/schemas/conv' }
        origin: { $ref: '#/components/schemas/origin' }
        seq: { $ref: '#/components/schemas/id' }
        ts: { $ref: '#/components/schemas/ms' }
        n: { $ref: '#/components/schemas/counter' }
        epoch: { $ref: '#/components/schemas/epoch' }
        from: { $ref: '#/components/schemas/user', description: '`@admin` for the action of an administrator, and `-` in a `lost` event.' }
        key: { $ref: '#/components/schemas/key' }
        kind: { type: string, description: 'A kind that clients can send, or join, leave, rename, topic, setting, role, pin, unpin, call_started, answered, call_missed, call_declined, call_ended, dup or lost. Later versions may add more.' }
        text: { $ref: '#/components/schemas/text' }
        data: { $ref: '#/components/schemas/data', description: 'Opaque content from the sender. In an event from the server, `undo` marks a reversal, and `public` or `invitation` says how users joined. Joins have no `invitation` in an encrypted room, or before entry version 5.' }
        ref: { $ref: '#/components/schemas/eventId' }
        thread: { $ref: '#/components/schemas/eventId', description: The first event in the thread. Omitted if it is the same as `ref`. }
        in_thread: { $ref: '#/components/schemas/inThread' }
        files: { type: array, items: { $ref: '#/components/schemas/file' } }
        mentions: { $ref: '#/components/schemas/mentions' }
        forwarded: { $ref: '#/components/schemas/user', description: The original author of a forwarded message. }
        imported: { type: boolean, description: 'History from another service, with its original time. Treat it as read.' }
        replies: { type: integer, minimum: 1, maximum: 4294967295, description: 'The number of replies in the thread that this event started. Only included in pages. Deleted replies are not counted.' }
    server.sent:
      type: object
      required: [t, re, conv, origin, seq, ts, n]
      properties:
        t: { const: sent }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        origin: { $ref: '#/components/schemas/origin' }
        seq: { $ref: '#/components/schemas/id' }
        ts: { $ref: '#/components/schemas/ms' }
        n: { $ref: '#/components/schemas/counter' }
        epoch: { $ref: '#/components/schemas/epoch' }
        dup: { type: boolean, description: 'The region had already accepted this `key`. It recognizes a key for 24 hours, and beyond that while its commit log has the event.' }
    server.page:
      type: object
      required: [t, re, conv, events, more]
      properties:
        t: { const: page }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        events: { type: array, items: { $ref: '#/components/schemas/server.event' } }
        more: { type: boolean, description: 'If false, the page reaches every head that was announced on this connection. A region that cannot provide that responds with `unavailable`.' }
        threads: { type: array, description: The threads of the events that have replies., items: { $ref: '#/components/schemas/server.thread' } }
    server.thread:
      type: object
      required: [t, conv, root]
      properties:
        t: { const: thread }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId' }
        replies: { $ref: '#/components/schemas/count' }
        participants: { type: array, description: 'Up to 5 users who replied, the latest first.', items: { $ref: '#/components/schemas/user' } }
        first: { $ref: '#/components/schemas/preview', description: The root. Omitted in pages. }
        last_reply: { $ref: '#/components/schemas/preview' }
        following: { type: boolean }
        read: { $ref: '#/components/schemas/cursor', description: How far the user has read the thread. }
        unread: { $ref: '#/components/schemas/count', description: 'The unread replies, if the user follows the thread.' }
        mentions: { $ref: '#/components/schemas/count', description: The unread replies that name the user. }
        more: { type: boolean, description: There are more unread replies. At most 100 are counted. }
    preview:
      type: object
      required: [id, from, ts]
      properties:
        id: { $ref: '#/components/schemas/eventId' }
        from: { $ref: '#/components/schemas/user' }
        ts: { $ref: '#/components/schemas/ms' }
        text: { type: string, description: 'Up to 200 bytes of the latest text. Omitted in encrypted conversations, and once only the database has the message.' }
    server.threads:
      type: object
      required: [t, re, threads]
      properties:
        t: { const: threads }
        re: { $ref: '#/components/schemas/id' }
        threads: { type: array, items: { $ref: '#/components/schemas/server.thread' } }
        next: { type: string, description: The `after` of the next page. Absent on the last page. }
        incomplete: { type: boolean, description: 'Threads may be missing, because a part of the region is unavailable.' }
    server.thread_mark:
      type: object
      required: [t, conv, root]
      properties:
        t: { const: thread_mark }
        conv: { $ref: '#/components/schemas/conv' }
        root: { $ref: '#/components/schemas/eventId' }
        following: { type: boolean }
        read: { $ref: '#/components/schemas/cursor' }
    server.activity:
      type: object
      required: [t, re, items]
      properties:
        t: { const: activity }
        re: { $ref: '#/components/schemas/id' }
        items: { type: array, items: { $ref: '#/components/schemas/activityItem' }, description: 'The latest first. A late event sorts by its `ts`, so it can appear on any page. Deleted and expired content is left out, as are conversations that the user has left or blocked. `@room` counts from when the user joined, and not in replies that stay in their thread.' }
        next: { type: string, description: 'Pass this value as `after` to get the next page. Any page can be short or empty.' }
        incomplete: { type: boolean, description: 'Items may be missing because a part of the region or its database is unavailable, or older messages are still being copied or indexed.' }
    activityItem:
      type: object
      required: [kind, ts, event]
      properties:
        kind: { type: string, description: '`mention`, `reply` or `reaction`. Ignore items of other kinds.' }
        ts: { type: integer, minimum: 0, description: 'The time of the event, or of the edit that added the mention, in Unix milliseconds.' }
        event: { $ref: '#/components/schemas/server.event', description: 'The message, including any edits, or the reaction.' }
        parent: { $ref: '#/components/schemas/server.event', description: 'The message that was reacted to, or the first message of the thread.' }
        unread: { type: integer, minimum: 1, description: 'The number of unread replies, or 1 for an unread mention or reaction.' }
    server.found:
      type: object
      required: [t, re, results, more]
      properties:
        t: { const: found }
        re: { $ref: '#/components/schemas/id' }
        results: { type: array, items: { $ref: '#/components/schemas/foundMessage' } }
        after: { type: string, description: Pass this value as `after` to get the next page. }
        more: { type: boolean }
        incomplete: { type: boolean, description: 'Results may be missing because the index is still being built or is lagging, a part of the region is unavailable, or a region with older messages is unreachable. The index counts as lagging when it is over 2 s behind.' }
    foundMessage:
      type: object
      required: [event, spans]
      properties:
        event: { $ref: '#/components/schemas/server.event', description: 'The message, including any edits.' }
        spans:
          type: array
          description: 'The matching parts of the text, as start and end offsets in UTF-16 code units. There are at most 100.'
          items: { type: array, minItems: 2, maxItems: 2, items: { type: integer, minimum: 0 } }
    server.gap:
      type: object
      required: [t, conv, head]
      properties:
        t: { const: gap }
        conv: { $ref: '#/components/schemas/conv' }
        head: { $ref: '#/components/schemas/cursor', description: 'Live delivery resumes after this cursor, which is never below the client''s own.' }
    server.mark:
      type: object
      description: 'Other members'' marks are sent only when they change: at most 7 times in the minute after an event, and then once a minute.'
      required: [t, conv, from, upto]
      properties:
        t: { const: mark }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
        upto: { $ref: '#/components/schemas/cursor' }
        others: { type: array, description: The read marks of other members., items: { $ref: '#/components/schemas/memberMark' } }
        dm_settings: { $ref: '#/components/schemas/dmSettings' }
    server.signal:
      type: object
      required: [t, conv, from, session, payload]
      properties:
        t: { const: signal }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
        session: { type: string, description: The sender's session. }
        to: { type: string, description: 'This session, if the signal is for it alone.' }
        payload: { type: string }
    server.ice:
      type: object
      required: [t, re, servers]
      properties:
        t: { const: ice }
        re: { $ref: '#/components/schemas/id' }
        servers: { type: array, items: { $ref: '#/components/schemas/iceServer' }, description: Empty if the region has no relay. }
        relay_only: { type: boolean, description: The operator wants all connections to use the relay. }
        expires: { $ref: '#/components/schemas/ms' }
    iceServer:
      type: object
      required: [urls, username, credential]
      properties:
        urls: { type: array, items: { type: string } }
        username: { type: string }
        credential: { type: string }
    server.typing:
      type: object
      required: [t, conv, from]
      properties:
        t: { const: typing }
        conv: { $ref: '#/components/schemas/conv' }
        from: { $ref: '#/components/schemas/user' }
    server.presence:
      type: object
      required: [t, user, status, since]
      properties:
        t: { const: presence }
        user: { $ref: '#/components/schemas/user' }
        status: { type: string, enum: [online, away, offline], description: 'A user who was added to a conversation appears `offline` until they post in a shared one. In a direct conversation, the post must be among the latest 200 events.' }
        since: { $ref: '#/components/schemas/ms', description: 'When the status began, or 0 if that is unknown or hidden.' }
        unreachable: { type: boolean, description: 'The user''s home region is unreachable, so their presence is unknown. They appear `offline`, with the last known `since`.' }
    server.bot:
      type: object
      required: [t, name, user, created]
      properties:
        t: { const: bot }
        re: { $ref: '#/components/schemas/id' }
        name: { $ref: '#/components/schemas/botName' }
        user: { $ref: '#/components/schemas/user', description: 'The bot''s username, as `creator:name`.' }
        token: { type: string, description: Only included in the response to `add_bot` or `renew_bot`. }
        convs: { type: array, items: { $ref: '#/components/schemas/conv' } }
        access: { type: string, enum: [read, write] }
        created: { $ref: '#/components/schemas/ms' }
        shared: { type: boolean, description: 'In the response to `room_bots`, which omits `convs`: the token is not limited to this room.' }
        suspended: { type: boolean, description: 'The token ended when the creator was signed out everywhere. `renew_bot` issues a new one.' }
    server.bots:
      type: object
      required: [t, re, bots]
      properties:
        t: { const: bots }
        re: { $ref: '#/components/schemas/id' }
        bots: { type: array, items: { $ref: '#/components/schemas/server.bot' } }
        next: { $ref: '#/components/schemas/user', description: 'The `after` for the next page of `room_bots`. Even an empty page can have one.' }
    server.profile:
      type: object
      description: 'Sent on a best-effort basis when the user''s own profile or a watched one changes.'
      required: [t, user, name]
      properties:
        t: { const: profile }
        user: { $ref: '#/components/schemas/user' }
        name: { type: string }
        picture: { type: string, description: 'The path of the profile image, relative to any region''s URL. The path changes when the image does.' }
        bot: { type: boolean, description: 'May be omitted even for a bot, so keep the value from `profiles`.' }
        deactivated: { type: boolean, description: 'May be omitted even for a deactivated user, so keep the value from `profiles`.' }
        status: { type: string, description: The user's status text. }
        status_until: { type: integer, description: 'When the status expires, in Unix milliseconds. No frame announces the expiry.' }
        time_zone: { type: string, description: 'An IANA time zone, for showing the user''s local time.' }
        hide_time: { type: boolean, description: The user doesn't share their local time. }
    server.records:
      type: object
      required: [t, re, sets]
      properties:
        t: { const: records }
        re: { $ref: '#/components/schemas/id' }
        sets: { type: array, items: { $ref: '#/components/schemas/recordSet' }, description: 'One for each requested set, in the same order.' }
    recordSet:
      type: object
      properties:
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
        digest: { type: string, description: 'Changes with the set. Absent if it is empty. It also covers records that this user cannot read.' }
        records: { type: array, items: { $ref: '#/components/schemas/signedRecord' }, description: Absent if `digest` is that of the request. }
        more: { type: boolean, description: 'Request the set again, with `after` if there is one.' }
        after: { type: string }
        watched: { type: boolean, description: 'The session receives the next `records_changed` of this set. Omitted over the HTTP API, with `requests_only`, and beyond 10,000 watched sets.' }
    server.records_changed:
      type: object
      required: [t]
      properties:
        t: { const: records_changed }
        user: { $ref: '#/components/schemas/user' }
        conv: { $ref: '#/components/schemas/conv' }
    server.profiles:
      type: object
      required: [t, re, users]
      properties:
        t: { const: profiles }
        re: { $ref: '#/components/schemas/id' }
        users: { type: array, items: { $ref: '#/components/schemas/profile' }, description: 'For `users`, in the requested order.' }
        can_set_status: { type: boolean, description: 'The user can set a status and time zone. Sent only if `users` requested their own profile. Earlier nodes omit it, and ignore those fields.' }
    server.invitation:
      type: object
      required: [t, token, url, conv, by, uses, used, expires]
      properties:
        t: { const: invitation }
        re: { $ref: '#/components/schemas/id' }
        token: { $ref: '#/components/schemas/invitationToken' }
        url: { type: string, description: A link that opens the invitation in the web client. }
        conv: { $ref: '#/components/schemas/conv' }
        by: { $ref: '#/components/schemas/user' }
        uses: { $ref: '#/components/schemas/count' }
        used: { $ref: '#/components/schemas/count' }
        expires: { $ref: '#/components/schemas/ms' }
    server.invitations:
      type: object
      required: [t, re, invitations]
      properties:
        t: { const: invitations }
        re: { $ref: '#/components/schemas/id' }
        invitations: { type: array, items: { $ref: '#/components/schemas/server.invitation' } }
        unreachable: { type: array, items: { $ref: '#/components/schemas/region' }, description: 'Unreachable regions, whose invitations are not listed.' }
    server.notify:
      type: object
      required: [t, convs]
      properties:
        t: { const: notify }
        re: { $ref: '#/components/schemas/id', description: Omitted when the frame announces a change made elsewhere. }
        level: { $ref: '#/components/schemas/level', description: Omitted if the user has not set a level. The default is `all` in direct conversations and `mentions` in rooms. }
        convs: { type: object, propertyNames: { $ref: '#/components/schemas/conv' }, additionalProperties: { $ref: '#/components/schemas/level' } }
        quiet: { $ref: '#/components/schemas/quietHours' }
        email: { $ref: '#/components/schemas/email', description: Omitted if email is disabled on the server. }
        email_confirmed: { type: boolean, description: The user has confirmed the address. Digests are only sent to confirmed addresses. }
        favourites: { type: array, items: { $ref: '#/components/schemas/conv' } }
        marked_unread: { type: array, items: { $ref: '#/components/schemas/conv' } }
        changed: { $ref: '#/components/schemas/ms', description: 'The time of the latest change. If two frames have the same time, the one that arrives last wins.' }
        saved: { type: array, description: 'The saved messages, the latest saved last.', items: { $ref: '#/components/schemas/bookmark' } }
        unread_from: { type: array, description: The first unread message of each conversation that was marked as unread from a message., items: { $ref: '#/components/schemas/bookmark' } }
    server.pong:
      type: object
      required: [t, re]
      properties:
        t: { const: pong }
        re: { $ref: '#/components/schemas/id' }
        now: { $ref: '#/components/schemas/ms', description: 'The server''s time.' }
    server.ok:
      type: object
      required: [t, re]
      properties:
        t: { const: ok }
        re: { $ref: '#/components/schemas/id' }
        now: { $ref: '#/components/schemas/ms' }
    server.error:
      type: object
      required: [t, code, message]
      properties:
        t: { const: error }
        re: { $ref: '#/components/schemas/id' }
        conv: { $ref: '#/components/schemas/conv' }
        code: { $ref: '#/components/schemas/code' }
        message: { type: string }
        retry_ms: { $ref: '#/components/schemas/ms', description: 'How long to wait before retrying. In response to `hello`, it is this client''s turn among those that are reconnecting.' }
    server.outage:
      type: object
      required: [t, convs]
      properties:
        t: { const: outage }
        convs: { type: array, maxItems: 1000, items: { $ref: '#/components/schemas/conv' }, description: Replaces the previous list. Empty when all are available again. }
    server.goaway:
      type: object
      required: [t, reason, retry_ms]
      properties:
        t: { const: goaway }
        reason: { type: string }
        retry_ms: { $ref: '#/components/schemas/ms' }
        regions: { type: array, items: { $ref: '#/components/schemas/place' } }
    limits:
      type: object
      required: [frame_bytes, text_bytes, data_bytes, sends_per_second, send_burst]
      properties:
        frame_bytes: { $ref: '#/components/schemas/count' }
        text_bytes: { $ref: '#/components/schemas/count' }
        data_bytes: { $ref: '#/components/schemas/count' }
        sends_per_second: { $ref: '#/components/schemas/count' }
        send_burst: { $ref: '#/components/schemas/count' }
        file_bytes: { $ref: '#/components/schemas/count', description: The maximum file size. Omitted if uploads are disabled on the server. }
    level: { type: string, enum: [all, mentions, none], description: Which messages trigger a notification. }
    unread:
      type: object
      description: Counts messages from other users between `read` and `head`. Omitted if the user is caught up.
      required: [messages]
      properties:
        messages: { $ref: '#/components/schemas/count', description: 'Deleted messages are not counted.' }
        mentions: { $ref: '#/components/schemas/count', description: 'The number of unread messages that mention the user or the room. Edits do not change it.' }
        more: { type: boolean, description: There are more unread events. At most 200 are counted. }
        upto: { $ref: '#/components/schemas/cursor', description: The count ends at this cursor instead of at `head`. }
        in_threads: { $ref: '#/components/schemas/count', description: The part of `messages` that stays in threads. }
        mentions_in_threads: { $ref: '#/components/schemas/count', description: The part of `mentions` that stays in threads. }
    inThread: { type: boolean, description: The reply stays in its thread. The room doesn't show it. }
    roomOnly: { type: boolean, description: Replies that stay in their thread remain unread. }
    favourite: { type: boolean, description: Whether `conv` is a favorite. }
    bookmark:
      type: object
      required: [conv, ref]
      properties:
        conv: { $ref: '#/components/schemas/conv' }
        ref: { $ref: '#/components/schemas/eventId' }
    markedUnread: { type: boolean, description: 'Whether `conv` is marked as unread, regardless of the read mark. With `ref`, clients open the conversation at that message.' }
    newLevel: { type: string, enum: [all, mentions, none, default, ''], description: Which messages trigger a notification. `default` or an empty string resets the level. }
    email: { type: string, maxLength: 254, pattern: '^$|^[^\s@]+@[^\s@]+$', description: 'The address for digests of unread messages. An empty string turns them off. Each request with an address emails a new code.' }
    emailCode: { type: string, pattern: '^[0-9]{6}$', description: 'The confirmation code that was emailed to the address. It is valid for an hour.' }
    endpoint: { type: string, maxLength: 2048, pattern: '^https?://', description: The URL of a push service. }
    pushSubscription:
      type: object
      description: The subscription returned by `PushManager.subscribe`.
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
    quietHours:
      type: object
      description: The daily period during which notifications are paused. Set all three fields or none.
      properties:
        from: { type: string, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$' }
        to: { type: string, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$' }
        zone: { type: string, maxLength: 64, description: 'An IANA time zone name, such as Europe/Berlin.' }
    counter: { type: integer, minimum: 0, maximum: 65535, description: Orders events within the same millisecond. }
    epoch: { type: integer, minimum: 0, maximum: 2047, description: Takes precedence over `ts` when sorting. Defaults to 0. A new epoch begins after events whose timestamps are far in the future. }
    code:
      type: string
      enum: [bad_frame, bad_request, unauthenticated, forbidden, not_found, conflict, too_large, rate_limited, unavailable, unsupported, internal]
