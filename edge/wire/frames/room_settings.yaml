client:
  - name: configure
    number: 1402
    summary: Changes a room's settings.
    description: Set at least one of `public`, `announcement` and `archived`.
    doc: Configure changes the settings of a room. A nil field keeps its setting.
    reply: [ok]
    then: r.checkConfigure(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: public
        number: 3
        type: boolean
        go: '*bool'
        description: >-
          Everyone can find and join the room. Public rooms that aren't archived need distinct names, ignoring case,
          accents, spacing and characters that look alike (Unicode TR39). Only regions that respond within 2 s are
          checked, and up to 50,000 public rooms per shard, so duplicates are possible.
      - { name: announcement, number: 4, type: boolean, go: '*bool', description: Only owners can post. }
      - { name: archived, number: 5, type: boolean, go: '*bool', description: The room is read-only. }

  - name: delete_room
    number: 1403
    message: Info
    summary: Permanently deletes a room with its messages and files.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
