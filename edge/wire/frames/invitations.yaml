client:
  - name: invite
    number: 383
    summary: Creates an invitation to a room.
    reply: [invitation]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: uses
        number: 3
        type: integer
        min: 1
        max: event.MaxInvitationUses
        default: DefaultInvitationUses
        description: The maximum number of users who can join, across all regions.
      - name: expires
        number: 4
        type: ms
        description: >-
          When the invitation expires, in Unix milliseconds, at most a year from now. Defaults to seven days from now.

  - name: invitations
    number: 384
    struct: ListInvitations
    message: Info
    summary: Lists a room's invitations.
    description: Owners get all invitations to the room, and other members get their own.
    reply: [invitations]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }

  - name: uninvite
    number: 385
    summary: Revokes an invitation.
    description: >-
      Owners can revoke any invitation to the room, and other members their own. Fails with `unavailable` while the home
      region of the invitation's creator is unreachable.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: token, number: 3, type: invitationToken, required: true }

  - name: join
    number: 386
    summary: Accepts an invitation to a room.
    description: >-
      The response arrives once the user's own region has the room. It is `unavailable` if that takes over a minute, if
      the user is removed meanwhile, or while the home region of the invitation's creator, which counts the uses, is
      unreachable. Users who join at the same time share one `join` event, whose `from` is the creator, so joining a
      large room can take up to 2 s. Each node admits about 2,500 users per second by one invitation. A user who was
      removed from a private room gets `forbidden`, unless the invitation was created after the removal.
    reply: [conversation]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: invitation, number: 2, type: invitationToken, required: true, description: The invitation token. }

server:
  - name: invitation
    number: 382
    summary: The response to `invite`.
    doc: Invitation answers an Invite, or is an item of Invitations.
    fields:
      - { name: re, number: 1, type: id, description: Omitted inside `invitations`. }
      - { name: token, number: 2, type: invitationToken, required: true }
      - name: url
        number: 3
        type: string
        required: true
        description: A link that opens the invitation in the web client.
      - { name: conv, number: 4, type: conv, required: true }
      - { name: by, number: 5, type: user, required: true, description: The user who created it. }
      - { name: uses, number: 6, type: count, required: true, description: The maximum number of users who can join. }
      - { name: used, number: 7, type: count, required: true, description: The number of users who have joined. }
      - { name: expires, number: 8, type: ms, required: true, description: 'When it expires, in Unix milliseconds.' }

  - name: invitations
    number: 383
    summary: The response to `invitations`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: invitations, number: 2, type: array, items: server.invitation, required: true }
      - name: unreachable
        number: 3
        type: array
        items: region
        description: Unreachable regions, whose invitations are not listed.

types:
  - { name: invitationToken, type: string, max: MaxInvitation }
  - name: keepInvitations
    type: boolean
    description: Keeps the invitations by which the user has joined. In a private room, they are revoked otherwise.
