client:
  - name: send
    number: 2
    summary: Sends an event to a conversation.
    description: >-
      A member who can't post, because of a room's settings or a block, can't use other events as messages. Their
      deletion is `forbidden` if it has `text`, `data` or `mentions`, or if its target is already deleted. A retry with
      the same `key` still succeeds. Their reaction is `forbidden` if it has `data`, `mentions`, or over 64 bytes of
      `text`. An encrypted room allows `data`. During an outage, editing or deleting a message that the region is still
      copying fails with `unavailable`.
    reply: [sent]
    order:
      json: [mentions, in_thread]
      decode: [files, thread, forward, mentions]
      proto: [files, thread, forward, in_thread]
    then: r.checkSend(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: key, number: 3, type: key, required: true, check: '-' } # checkSend checks it
      - name: kind
        number: 4
        type: string
        enum: [message, edit, delete, reaction]
        default: message
        read: r.kind()
        when: '$value != "" && $value != event.KindMessage'
      - { name: text, number: 5, type: text }
      - { name: data, number: 6, type: data }
      - name: ref
        number: 7
        type: eventId
        description: The message to reply to, or the event that an edit, deletion or reaction applies to.
      - name: thread
        number: 381
        type: eventId
        description: >-
          The `thread` of the event in `ref`, if it has one. The server needs it for events from before its region had
          the conversation.
      - { name: in_thread, number: 1700, type: inThread, then: r.checkInThread(f) }
      - { name: mentions, number: 380, type: mentions, doc: Decoding removes duplicates. }
      - name: files
        number: 370
        type: array
        items: uploadedFile
        max: event.MaxFiles
        go: '[]string'
        read: r.fileIDs()
        write: appendFileIDs
        then: r.checkSendFiles(f)
        description: Uploaded files to attach to the message.
        doc: These are their IDs.
      - name: forward
        number: 830
        type: original
        go: Original
        when: '!$value.Ref.IsZero()'
        then: r.checkForward(f)
      - name: keep
        number: 5000
        type: array
        items: keptField
        read: r.keptFields(f.Kind)
        description: >-
          For an edit: which of `text`, `data` and `mentions` keep their current value. An edit replaces the others. It
          has no effect in an encrypted conversation.

server:
  - name: sent
    number: 6
    summary: Acknowledges that the message is durably stored.
    doc: Sent confirms that a majority of the voters in the event's region has stored the event on disk.
    order: { proto: [dup, epoch] }
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { field: ID, go: event.ID }
      - { name: origin, number: 3, type: origin, required: true, field: ID.Origin, check: event.CheckOrigin }
      - { name: seq, number: 4, type: id, required: true, field: ID.Seq }
      - { field: Stamp, go: event.Stamp }
      - { name: ts, number: 5, type: ms, required: true, field: Stamp.TS, read: r.stampTime() }
      - { name: 'n', number: 6, type: counter, required: true, field: Stamp.N }
      - { name: epoch, number: 70, type: epoch, field: Stamp.Epoch }
      - name: dup
        number: 7
        type: boolean
        description: >-
          The region had already accepted this `key`. It recognizes a key for 24 hours, and beyond that while its commit
          log has the event.

  - name: event
    number: 5
    summary: An event in a conversation.
    doc: Event carries an event.
    pushed: true
    order:
      decode: [origin, seq, conv, in_thread, mentions, files, forwarded]
      proto: [from, key, kind, text, data, ref, mentions, replies, epoch, files, forwarded, in_thread, imported]
    fields:
      - { field: Event, go: '*event.Event', read: new(event.Event) }
      - { name: conv, number: 1, type: conv, required: true, field: Event.Conv }
      - { name: origin, number: 2, type: origin, required: true, field: Event.Origin, check: event.CheckOrigin }
      - { name: seq, number: 3, type: id, required: true, field: Event.Seq }
      - { name: ts, number: 4, type: ms, required: true, field: Event.Stamp.TS, read: r.stampTime() }
      - { name: 'n', number: 5, type: counter, required: true, field: Event.Stamp.N }
      - { name: epoch, number: 70, type: epoch, field: Event.Stamp.Epoch }
      - name: from
        number: 6
        type: user
        required: true
        field: Event.From
        description: '`@admin` for the action of an administrator, and `-` in a `lost` event.'
      - { name: key, number: 7, type: key, required: true, field: Event.Key }
      - name: kind
        number: 8
        type: string
        required: true
        field: Event.Kind
        description: >-
          A kind that clients can send, or join, leave, rename, topic, setting, role, pin, unpin, call_started,
          answered, call_missed, call_declined, call_ended, dup or lost. Later versions may add more. `lost` replaces an
          event whose content a restored database lacks. In a forward page, it also fills the `seq` of an event that was
          lost with a region's commit log.
      - { name: text, number: 9, type: text, field: Event.Text }
      - name: data
        number: 10
        type: data
        field: Event.Data
        description: >-
          Opaque content from the sender. In an event from the server, `undo` marks a reversal, and `public` or
          `invitation` says how users joined. Joins in an encrypted room have no `invitation`. Old joins may lack it
          too.
      - { name: ref, number: 11, type: eventId, field: Event.Ref }
      - name: thread
        number: 381
        type: eventId
        field: Event.Thread
        description: The first event in the thread. Omitted if it is the same as `ref`.
      - { name: mentions, number: 380, type: mentions, field: Event.Mentions }
      - { name: files, number: 370, type: array, items: file, field: Event.Files }
      - name: forwarded
        number: 830
        type: user
        field: Event.Forwarded
        description: The original author of a forwarded message.
      - { name: in_thread, number: 1700, type: inThread, field: Event.InThread }
      - name: imported
        number: 2600
        type: boolean
        field: Event.Imported
        description: History from another service, with its original time. Treat it as read.
      - name: replies
        number: 382
        type: integer
        min: 1
        max: 4294967295
        field: '-'
        description: >-
          The number of replies in the thread that this event started. Only included in pages. Deleted replies are not
          counted.
      - { name: effect, number: 12, type: effect }

objects:
  - name: effect
    description: >-
      Confirms that a live join, leave, role, rename, topic or setting has changed the room as it says, so that a client
      can apply it. Without it, a concurrent change may prevail: request `info` and `members`. Replayed events and undo
      events never have an effect. Of the events from other regions, only joins and leaves can have one.
    doc: Effect confirms that a live event has changed its room as it says, so that a client can apply it.
    fields:
      - { name: member_count, number: 1, type: count, description: The number of members after a join or leave. }
      - { name: joined, number: 2, type: array, items: member, description: The users of a join. }

  - name: original
    description: >-
      The message to forward. The request must repeat its latest text and all its files, and cannot have `data`. If the
      content differs, the request fails with `not_found`. Forwarding a message out of the zone that its room is pinned
      to is `forbidden`.
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: ref, number: 2, type: eventId, required: true }

types:
  - { name: keptField, type: string, enum: [text, data, mentions] }
  - { name: text, type: string, max: event.MaxText }
  - name: data
    type: string
    max: 87384
    pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$'
    encoding: base64
    go: '[]byte'
    description: >-
      Up to 64 KiB of arbitrary binary data. It is opaque to the server. Webhooks use it for a layout, and encrypted
      conversations for the ciphertext.
  - name: mentions
    type: array
    items: user
    max: event.MaxMentions
    read: r.users($name, $min, $max)
    description: >-
      The users mentioned in the text, or `@room` for all members. `@active` is for the members who are active, and the
      server neither counts it nor notifies of it. The server corrects the case of usernames unless a service sent them,
      stores `@here` and `@channel` as `@room`, and ignores non-members. An edit replaces the list. The edit notifies
      nobody, and a message that was read stays read.
  - { name: inThread, type: boolean, description: "The reply stays in its thread. The room doesn't show it." }
  - name: counter
    type: integer
    min: 0
    max: 65535
    go: uint16
    description: Orders events within the same millisecond.
  - name: epoch
    type: integer
    min: 0
    max: event.MaxEpoch
    go: uint16
    description: >-
      Takes precedence over `ts` when sorting. Defaults to 0. A new epoch begins after events whose timestamps are far
      in the future.
