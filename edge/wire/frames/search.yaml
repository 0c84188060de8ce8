client:
  - name: search
    number: 480
    summary: Searches messages.
    description: >-
      Ignores case and accents, and needs no spaces in Chinese, Japanese, Korean and Thai. Reflects new and deleted
      messages within a second. Fails with `unsupported` if search is disabled, and with `unavailable` if the index is
      unusable.
    reply: [found]
    order: { decode: [after, limit, time_zone, order], query: [time_zone, order, after, limit] }
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: query
        number: 2
        type: string
        required: true
        max: event.MaxQuery
        example: from:bob "tea time"
        description: >-
          Words, "quoted phrases" and the filters from:, in:, before:, after:, on: and has:. Up to 50 words. Curly
          quotes and guillemets also enclose a phrase. `before:` and `after:` also take a time, such as
          2026-12-24T18:00:00+01:00. `from:me` is the user who searches, unless a contact has that name. Invisible
          characters are ignored, digits match in any script, and Arabic matches with or without the prefixes ال, و,
          بال, كال, فال and لل.
      - { name: conv, number: 3, type: conv, description: Search only this conversation. }
      - name: order
        number: 4
        type: string
        enum: [newest, best]
        default: newest
        description: '`best` ranks the latest 10,000 matches by word frequency and adjacency.'
      - { name: after, number: 5, type: string, max: 128, description: The `after` value from the previous page. }
      - { name: limit, number: 6, type: limit }
      - name: time_zone
        number: 1210
        type: string
        max: 64
        default: UTC
        description: The time zone of the days in `query`, as an IANA name or an offset such as +01:00.

server:
  - name: found
    number: 480
    summary: The response to `search`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: results, number: 2, type: array, items: foundMessage, required: true }
      - { name: after, number: 3, type: string, description: Pass this value as `after` to get the next page. }
      - { name: more, number: 4, type: boolean, required: true }
      - name: incomplete
        number: 5
        type: boolean
        description: >-
          Results may be missing because the index is still being built or is lagging, a part of the region is
          unavailable, or a region with older messages is unreachable. The index counts as lagging when it is over 2 s
          behind.

objects:
  - name: foundMessage
    doc: FoundMessage is a message that matches a query, with its latest text.
    fields:
      - { name: event, number: 1, type: server.event, required: true, description: 'The message, including any edits.' }
      - name: spans
        number: 2
        type: array
        items: { type: array, items: { type: integer, min: 0 }, min: 2, max: 2 }
        required: true
        go: '[]Span'
        proto: repeated Span
        read: r.spans($name)
        write: appendSpans
        description: >-
          The matching parts of the text, as start and end offsets in UTF-16 code units. There are at most 100.

entries:
  - name: span
    description: In JSON, it is an array of two numbers.
    doc: Span is a part of a text, in UTF-16 code units.
    fields:
      - { name: start, number: 1, type: integer, required: true }
      - { name: end, number: 2, type: integer, required: true }
