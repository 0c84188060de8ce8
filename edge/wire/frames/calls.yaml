client:
  - name: signal
    number: 1930
    summary: Passes a payload to other clients in a direct conversation, to set up a call. It may be lost.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: to
        number: 3
        type: string
        max: 64
        description: >-
          The one session that receives it. By default, all other sessions of both users do. A session's ID changes when
          its client reconnects.
      - name: payload
        number: 4
        type: string
        required: true
        min: 1
        max: MaxSignalPayload
        then: r.checkPayload(f.Payload)
        description: >-
          The server neither reads nor stores it. A signal that waits 3 s for a link between regions is dropped.

  - name: call
    number: 1931
    struct: ReportCall
    summary: Records the start or the end of a call.
    description: >-
      The events have the keys `call/ID/start`, `call/ID/answer` and `call/ID/end`, and only the first report for each
      key is recorded. A repeated report gets `ok`. A missed call counts as unread. Blocks and deactivation apply as
      they do to messages, and bots can't take part. Calls are exported, retained and erased like messages, but cannot
      be edited or found by search.
    doc: ReportCall records the start or the end of a call in its conversation. The first report of each counts.
    reply: [ok]
    order: { decode: [reports_answer, seconds] }
    then: r.checkCallDuration(f)
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - name: call
        number: 3
        type: string
        required: true
        pattern: '^[A-Za-z0-9_-]{1,48}$'
        check: event.CheckCallID
        description: The ID that the caller has chosen.
      - name: state
        number: 4
        type: string
        required: true
        enum: [started, answered, missed, declined, ended]
        want: started, answered, missed, declined or ended
      - { name: video, number: 5, type: boolean }
      - name: seconds
        number: 6
        type: integer
        min: 0
        max: MaxCallSeconds
        go: int64
        description: The duration, with `ended`.
      - name: reports_answer
        number: 2600
        type: boolean
        description: >-
          With `started`: the server records a missed call unless `answered` or an end follows within 75 s. It records
          none if the node stops too.

  - name: ice
    number: 1932
    struct: GetICE
    summary: Requests the servers for connecting to another client.
    reply: [ice]
    fields:
      - { name: id, number: 1, type: id, required: true }

server:
  - name: signal
    number: 1930
    struct: SignalNotice
    summary: A signal from another client.
    doc: SignalNotice is a Signal from another client. Only clients that have set Hello.Calls receive it.
    pushed: true
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: from, number: 2, type: user, required: true }
      - { name: session, number: 3, type: string, required: true, description: "The sender's session." }
      - { name: to, number: 4, type: string, description: 'This session, if the signal is for it alone.' }
      - { name: payload, number: 5, type: string, required: true }

  - name: ice
    number: 1932
    summary: The servers for connecting to another client.
    doc: ICE answers GetICE.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: servers
        number: 2
        type: array
        items: iceServer
        required: true
        description: Empty if the region has no relay.
      - name: relay_only
        number: 3
        type: boolean
        description: The operator wants all connections to use the relay.
      - name: expires
        number: 4
        type: ms
        description: When the credentials expire, in Unix milliseconds. Omitted without servers.

objects:
  - name: iceServer
    struct: ICEServer
    doc: ICEServer has the fields of WebRTC's RTCIceServer.
    order: { json: [username, credential, urls], decode: [urls, username, credential] }
    fields:
      - { name: urls, number: 3, type: array, items: string, required: true, field: URLs }
      - { name: username, number: 1, type: string, required: true }
      - { name: credential, number: 2, type: string, required: true }
