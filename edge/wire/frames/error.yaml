server:
  - name: error
    number: 14
    summary: A request failed, or a frame without an `id` was rejected.
    doc: Error is the error of a request. Decoding returns it, and the server sends it as an error frame.
    pushed: true
    fields:
      - { name: re, number: 1, type: id, description: Omitted if the error answers no request. }
      - { name: conv, number: 2, type: conv }
      - { name: code, number: 3, type: code, required: true }
      - { name: message, number: 4, type: string, required: true, lenient: true }
      - name: retry_ms
        number: 5
        type: ms
        when: f.Retryable() || $value > 0
        description: >-
          How long to wait before retrying after `rate_limited` or `unavailable`. In response to `hello`, it is this
          client's turn among those that are reconnecting.
      - name: reason
        number: 4000
        type: string
        description: >-
          With `unavailable`, says that this attempt had no effect, and that other requests may still work. `history`
          means that it needs an old message from a region or a database that isn't responding. `name` means that it has
          a name that only an unreachable region could confirm, and `message` has that name in double quotes. Ignore
          other values.
      - name: text_id
        field: TextID
        number: 4001
        type: string
        description: >-
          Identifies `message` if it is a sentence for chat users, so that a client can translate it. Show `message` if
          the ID is missing or unknown.
      - name: text_args
        number: 4002
        type: object
        keys: string
        values: string
        go: TextArgs
        proto: repeated TextArg
        read: r.textArgs($name)
        write: appendTextArgs
        description: The values of the placeholders in the sentence that `text_id` identifies, by name.

entries:
  - name: textArg
    struct: '-'
    message: TextArg
    description: In JSON, it is an entry of an object.
    fields:
      - { name: name, number: 1, type: string, required: true }
      - { name: value, number: 2, type: string, required: true }

types:
  - name: code
    type: string
    enum: [bad_frame, bad_request, unauthenticated, forbidden, not_found, conflict, too_large, rate_limited,
      unavailable, unsupported, internal]
