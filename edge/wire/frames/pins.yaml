client:
  - name: pin
    number: 831
    summary: Pins a message for all members of its conversation.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: ref, number: 3, type: eventId, required: true }

  - name: unpin
    number: 832
    message: Pin
    summary: Unpins a message.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: ref, number: 3, type: eventId, required: true }

  - name: pins
    number: 833
    struct: ListPins
    message: Pins
    summary: Lists a conversation's pinned messages.
    description: The page has the pinned messages with their latest text, most recently pinned first.
    reply: [page]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: after, number: 3, type: eventId, description: The last message on the previous page. }
      - { name: limit, number: 4, type: limit }
      - name: skip_unavailable
        number: 4000
        type: boolean
        description: >-
          Leave out the messages that can't be read right now, and list them in `skipped`. Otherwise the page ends
          before the first of them.
