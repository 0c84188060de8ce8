client:
  - name: add_records
    number: 2000
    summary: Adds signed records to the set of the user or of an encrypted conversation.
    reply: [ok]
    then: r.checkAddRecords(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, description: "Omit it for the user's own set." }
      - name: records
        number: 3
        type: array
        items: signedRecord
        required: true
        lenient: true
        min: 1
        max: MaxRecords
        description: Up to 192 KiB in all.
        doc: See event.CheckRecord.
      - name: replace
        number: 4
        type: boolean
        description: Uses the reserve of the user's set, if the records don't fit otherwise. Not with `conv`.

  - name: records
    number: 2001
    struct: GetRecords
    summary: Requests sets of signed records.
    reply: [records]
    then: r.checkRecordSets(f.Sets)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: sets
        number: 2
        type: array
        items: recordQuery
        required: true
        lenient: true
        min: 1
        max: MaxRecordSets
      - name: watch
        number: 3
        type: boolean
        description: Subscribes the session to the next `records_changed` of each set.

server:
  - name: records
    number: 2000
    summary: The response to `records`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: sets
        number: 2
        type: array
        items: recordSet
        required: true
        description: One for each requested set, in the same order.

  - name: records_changed
    number: 2001
    summary: A watched set of signed records has changed. This ends the watch, so request the set again.
    doc: RecordsChanged announces a change of a watched set, which is either a user's or a conversation's.
    pushed: true
    then: r.checkSetOwner(f.User, f.Conv)
    fields:
      - { name: user, number: 1, type: user, check: event.CheckUser, when: f.Conv.IsZero() }
      - { name: conv, number: 2, type: conv }

objects:
  - name: recordQuery
    description: Has either `user` or `conv`.
    doc: RecordQuery requests the set of either a user or a conversation.
    order: { decode: [digest, after, user, conv] }
    then: r.checkSetOwner(f.User, f.Conv)
    fields:
      - { name: user, number: 1, type: user, when: f.Conv.IsZero() }
      - { name: conv, number: 2, type: conv }
      - name: digest
        number: 3
        type: string
        read: r.hash($name)
        description: The `digest` of the copy that the client has.
      - { name: after, number: 4, type: string, read: r.hash($name), description: The `after` of the previous page. }

  - name: recordSet
    doc: RecordSet is a page of the set of either a user or a conversation.
    order: { decode: [digest, records, more, after, watched, user, conv] }
    then: r.checkSetOwner(f.User, f.Conv)
    fields:
      - { name: user, number: 1, type: user, check: event.CheckUser, when: f.Conv.IsZero() }
      - { name: conv, number: 2, type: conv }
      - name: digest
        number: 3
        type: string
        description: Changes with the set. Absent if it is empty. It also covers records that this user cannot read.
      - name: records
        number: 4
        type: array
        items: signedRecord
        description: Absent if `digest` is that of the request.
      - { name: more, number: 5, type: boolean, description: 'Request the set again, with `after` if there is one.' }
      - { name: after, number: 6, type: string }
      - name: watched
        number: 7
        type: boolean
        description: >-
          The session receives the next `records_changed` of this set. Omitted over the HTTP API, with `requests_only`,
          and beyond 10,000 watched sets.

types:
  - name: signedRecord
    type: string
    max: event.MaxRecord
    pattern: '^[A-Za-z0-9_.-]+$'
    description: A JWS in compact form.
