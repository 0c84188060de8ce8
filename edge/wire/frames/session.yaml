client:
  - name: hello
    number: 1
    summary: Opens a session, or renews the token of an open session.
    reply: [welcome, ok]
    then: r.finishHello(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: token
        number: 2
        type: string
        required: true
        min: 1
        max: MaxToken
        description: A later `hello` with the token of another user is `forbidden`.
      - { name: device, number: 3, type: string, max: MaxDevice }
      - name: cursors
        number: 4
        type: object
        keys: conv
        values: cursor
        go: '[]ConvCursor'
        proto: repeated ConvCursor
        read: '-'
        write: appendConvCursors
        description: >-
          List the most recently active conversations first. If a cursor is ahead of the region, delivery resumes after
          the cursor.
      - { name: merge_marks, number: 50, type: boolean, description: The client supports `others` in `mark` frames. }
      - name: requests_only
        number: 330
        type: boolean
        description: >-
          The session only handles requests. It receives no events, read marks or typing indicators. It also receives no
          signals, does not count as online, and can start during a partial outage without `partial`.
      - name: partial
        number: 1100
        type: boolean
        description: >-
          The client supports `incomplete` in `welcome` and `outage` frames. Other clients cannot sign in while a part
          of the region is unavailable.
      - { name: calls, number: 1930, type: boolean, description: The client wants `signal` frames. }
      - name: listening_ms
        number: 5
        type: integer
        min: 0
        max: MaxInt
        go: int64
        description: >-
          For how long the client has wanted to be connected without a break, while its device was awake and online.
          Messages that it missed in that time count as late in SLO reports.
      - { name: progress, number: 2600, type: boolean, description: The client wants `progress` frames. }
      - name: no_room_receipts
        number: 6
        type: boolean
        description: >-
          The client declines other members' read marks in rooms and groups. It still receives its user's own marks, and
          those of one-to-one conversations.
      - name: heartbeat_ms
        number: 4800
        type: heartbeatInterval
        description: Asks for a `heartbeat` frame at least this often, in milliseconds.

  - name: ping
    number: 14
    summary: Checks the connection.
    reply: [pong]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: rtt
        number: 2
        type: object
        keys: region
        values: { type: number, min: 0 }
        go: map[string]float64
        proto: repeated RegionRTT
        read: r.rtt()
        write: appendRTT
        description: The round trip that the client measured to each region, in milliseconds.
      - { name: away, number: 3, type: boolean, description: The user is not active on this client. }
      - name: waits
        number: 4
        type: array
        items: wait
        max: MaxWaits
        then: r.checkWaits(f.Waits)
        description: The waits of messages that were acknowledged late, and are not reported yet.
      - name: heartbeat_ms
        number: 4800
        type: heartbeatInterval
        description: Changes the interval that `hello` has asked for. If omitted, the interval stays as it is.

server:
  - name: welcome
    number: 1
    summary: The response to the `hello` that opens a session.
    order: { json: [push_key, zones, calls, encryption, better], proto: [calls, better, push_key, zones, encryption] }
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: user, number: 2, type: user, required: true }
      - { name: session, number: 3, type: string, required: true }
      - name: region
        number: 4
        type: region
        required: true
        description: The region that the client is connected to.
      - name: home
        number: 5
        type: region
        required: true
        description: The user's home region, or the standby that serves them.
      - { name: node, number: 6, type: string, required: true }
      - name: heartbeat_ms
        number: 7
        type: ms
        required: true
        read: int64(r.positive($name))
        description: The interval between WebSocket pings.
      - name: conversations
        number: 8
        type: array
        items: server.conversation
        required: true
        description: The 200 most recently active conversations.
      - { name: more, number: 9, type: boolean, required: true }
      - { name: limits, number: 10, type: limits, required: true, lenient: true }
      - { name: calls, number: 1930, type: boolean, description: This user can make calls. }
      - { name: better, number: 11, type: place, description: A region that may be nearer to the client. }
      - name: push_key
        number: 520
        type: string
        description: >-
          The public key for `PushManager.subscribe`, in base64url. Omitted if notifications are disabled on the server.
      - name: zones
        number: 1000
        type: array
        items: string
        description: The zones that the user can pin a new room to.
      - name: encryption
        number: 2000
        type: boolean
        description: End-to-end encrypted conversations are available.
      - name: incomplete
        number: 1100
        type: boolean
        description: >-
          Conversations may be missing, because a part of the region is unavailable. A `goaway` follows when they are
          back.
      - name: now
        number: 1101
        type: ms
        description: The server's time, in Unix milliseconds. Only with `incomplete`.
      - name: no_blocks
        number: 4200
        type: boolean
        description: The user blocks nobody, so the client needn't request `blocks`. Without it, that is unknown.
      - { name: sync, number: 4800, type: boolean, description: The server supports the `sync` frame. Always true. }
      - name: heartbeats
        number: 4801
        type: boolean
        description: The server will send the `heartbeat` frames that `hello` has asked for.

  - name: pong
    number: 12
    message: OK
    summary: The response to `ping`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: now, number: 2, type: ms, description: "The server's time, in Unix milliseconds." }

  - name: ok
    number: 13
    summary: Success.
    doc: OK confirms a request that has no other result.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: now, number: 2, type: ms, description: "The server's time, in Unix milliseconds." }

  - name: goaway
    number: 15
    summary: The server is about to close the connection.
    doc: >-
      Goaway announces that the server ends the connection, for example because the node stops or the user has moved.
      The client connects again after RetryMS.
    pushed: true
    fields:
      - { name: reason, number: 1, type: string, required: true, lenient: true }
      - { name: retry_ms, number: 2, type: ms, required: true, description: How long to wait before reconnecting. }
      - name: regions
        number: 3
        type: array
        items: place
        description: The regions that the client can connect to.

  - name: outage
    number: 1100
    summary: >-
      Names the conversations that are temporarily unavailable. Sent only to clients that set `partial` in `hello`.
    doc: >-
      Outage names the conversations that are temporarily unavailable, and replaces the previous Outage of the session.
      Only clients that have set Hello.Partial receive it.
    pushed: true
    fields:
      - name: convs
        number: 1
        type: array
        items: conv
        required: true
        max: MaxOutageConvs
        description: Replaces the previous list. Empty when all are available again.

  - name: progress
    number: 2600
    summary: >-
      A request is waiting for a busy node, or its data is crossing a narrow link between regions. Sent only to clients
      that set `progress` in `hello`, possibly before `welcome`.
    doc: >-
      Progress says that a request is waiting for a busy node, or that its data is crossing a narrow link between
      regions, so that the client can restart its timeouts. Only clients that have set Hello.Progress receive it,
      possibly before the Welcome.
    pushed: true

  - name: heartbeat
    number: 4802
    summary: Shows that the connection works. Sent only to clients that set `heartbeat_ms` in `hello`.
    doc: >-
      Heartbeat shows that the connection works, to a client that can't see WebSocket pings. Only clients that have set
      Hello.HeartbeatMS receive it.
    pushed: true
    fields:
      - { name: now, number: 1, type: ms, required: true, description: "The server's time, in Unix milliseconds." }

types:
  - { name: heartbeatInterval, type: integer, min: MinHeartbeatMS, max: MaxHeartbeatMS, go: int64 }

objects:
  - name: wait
    description: How long a message waited for `sent`, retries and reconnects included. It is reported once.
    doc: >-
      Wait is how long a message took from when the user sent it until Sent, retries and reconnects included. A client
      reports it afterward, and only once.
    fields:
      - name: ms
        number: 1
        type: integer
        required: true
        min: 0
        max: MaxInt
        go: int64
        description: The server ignores less than 1000.
      - name: node
        number: 2
        type: string
        max: maxNodeName
        description: The `node` of the latest `welcome` when the wait began.

  - name: limits
    doc: Limits are the limits of the node.
    fields:
      - { name: frame_bytes, number: 1, type: count, required: true }
      - { name: text_bytes, number: 2, type: count, required: true }
      - { name: data_bytes, number: 3, type: count, required: true }
      - { name: sends_per_second, number: 4, type: count, required: true }
      - { name: send_burst, number: 5, type: count, required: true }
      - name: file_bytes
        number: 370
        type: count
        go: int64
        description: The maximum file size. Omitted if uploads are disabled on the server.

  - name: place
    doc: Place is a region and its URL.
    fields:
      - { name: name, number: 1, type: region, required: true }
      - name: url
        number: 2
        type: string
        required: true
        format: uri
        description: A base URL, as `https://host[:port]`.

entries:
  - name: convCursor
    description: In JSON, it is an entry of an object.
    doc: ConvCursor is the position up to which a client has the events of a conversation.
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: cursor, number: 2, type: cursor, required: true }

  - name: regionRTT
    struct: '-'
    message: RegionRTT
    description: In JSON, it is an entry of an object.
    fields:
      - { name: region, number: 1, type: region, required: true }
      - { name: ms, number: 2, type: number, required: true }
