client:
  - name: rooms
    number: 1400
    struct: ListRooms
    summary: Lists or searches the public rooms of all regions.
    description: >-
      Omits rooms whose zone excludes the user's region. Also omits rooms that exist only in an unreachable region, and
      empty rooms that once had a member in such a region, which may know of later changes.
    doc: ListRooms requests a page of the public rooms of all regions, sorted by name.
    reply: [rooms]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: query
        number: 2
        type: string
        max: 200
        description: Words that must all occur in the name or topic. Case, accents and a leading `#` are ignored.
      - { name: after, number: 3, type: string, max: 8192, description: The `next` of the previous page. }
      - { name: limit, number: 4, type: limit }

  - name: join_room
    number: 1401
    message: Info
    summary: Joins a public room.
    description: >-
      Anyone can join an archived room to read it. Joining a room that `rooms` omits because of an unreachable region
      fails with `unavailable`. As with `join`, the response is also `unavailable` if the join has succeeded, but the
      room can't be announced within a minute.
    reply: [conversation]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }

server:
  - name: rooms
    number: 1400
    summary: The response to `rooms`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: rooms, number: 2, type: array, items: room, required: true }
      - { name: next, number: 3, type: string, description: The `after` of the next page. Absent on the last page. }
      - name: unreachable
        number: 4
        type: array
        items: region
        description: >-
          Unreachable regions, whose rooms may be missing. A region is listed if it is known to be down, or does not
          respond within 4 s.
      - name: incomplete
        number: 3500
        type: boolean
        description: >-
          There are too many rooms to search them all. Rooms whose names don't begin with `query` may be missing.

objects:
  - name: room
    doc: Room describes a public room to users who may join it.
    fields:
      - { name: id, number: 1, type: conv, required: true }
      - { name: name, number: 2, type: string, required: true, lenient: true }
      - { name: topic, number: 3, type: string }
      - { name: zone, number: 4, type: string, description: The zone that the room is pinned to. }
      - { name: member_count, number: 5, type: count, required: true }
      - { name: announcement, number: 6, type: boolean, description: Only owners can post. }
      - { name: joined, number: 7, type: boolean, description: The user is a member. }
      - { name: archived, number: 3580, type: boolean, description: The room is read-only. }
