# The types that several features use.
types:
  - name: id
    type: integer
    min: 1
    max: MaxInt
    go: uint64
    description: A request ID. Must be unique among pending requests.
  - { name: count, type: integer, min: 0, max: MaxInt }
  - name: ms
    type: integer
    min: 0
    max: MaxInt
    go: int64
    description: A duration or a Unix timestamp, in milliseconds.
  - { name: limit, type: integer, min: 1, max: MaxPage, default: DefaultPage }
  - name: conv
    type: string
    pattern: '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$'
    go: event.Conv
    description: >-
      A conversation ID. A room that is pinned to a zone has a UUIDv8. The version digit of an encrypted conversation is
      `c`, `d` or `e`.
  - { name: user, type: string, pattern: '^[A-Za-z0-9._:@-]{1,64}$', check: event.CheckUser }
  - name: typedName
    type: string
    min: 1
    max: event.MaxDisplayName
    description: >-
      A username in any case or, with `display_names`, a display name. A service must use the exact case. Only users
      whom `find` can return match by display name. Other users match by their username as typed, in lowercase, or in
      any case if only one user has that spelling. An ambiguous name is a `bad_request`.
  - name: typedNames
    type: array
    items: typedName
    min: 1
    max: MaxUsers
    read: r.names($name, $min, $max, f.DisplayNames)
    description: At most 20 of the names in a request can be something other than an exact username.
  - name: displayNames
    type: boolean
    default: false
    description: A person has typed the names, so they may be display names too.
  - { name: users, type: array, items: user, min: 1, max: MaxUsers, read: 'r.users($name, $min, $max)' }
  - { name: region, type: string, pattern: '^[a-z][a-z0-9-]{0,31}$' }
  - name: origin
    type: string
    pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}$'
    description: Identifies the commit log that accepted an event.
  - name: eventId
    type: string
    pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}/[1-9][0-9]{0,15}$'
    go: event.ID
    description: An event ID, as `origin/seq`.
  - name: cursor
    type: string
    pattern: '^([a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15})(,[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,10}:(0|[1-9][0-9]{0,15}))*)?$'
    go: event.Cursor
    description: A reader's position in a conversation, as up to 64 `origin:seq` pairs sorted by origin.
  - name: key
    type: string
    pattern: '^[ -~]{1,64}$'
    check: event.CheckKey
    description: >-
      An idempotency key. Must be unique across all of a user's devices. Reusing it in the same conversation with other
      content is a `conflict`.
