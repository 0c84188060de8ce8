client:
  - name: activity
    number: 1750
    struct: ListActivity
    summary: Lists mentions, thread replies and reactions.
    doc: ListActivity requests a page of the user's mentions, thread replies and reactions, the latest first.
    reply: [activity]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: kind
        number: 2
        type: string
        enum: [mention, reply, reaction]
        description: >-
          List only items of this kind. Without it, a reply that mentions the user is listed only as a `mention`.
      - { name: unread, number: 3, type: boolean, default: false, description: List only unread items. }
      - name: after
        number: 4
        type: string
        max: maxActivityAfter
        description: The `next` value from the previous page.
      - { name: limit, number: 5, type: limit }

server:
  - name: activity
    number: 1750
    summary: The response to `activity`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: items
        number: 2
        type: array
        items: activityItem
        required: true
        description: >-
          The latest first. A late event sorts by its `ts`, so it can appear on any page. Deleted and expired content is
          left out, as are conversations that the user has left, and events from blocked users and their bots. `@room`
          counts from when the user joined, and not in replies that stay in their thread.
      - name: next
        number: 3
        type: string
        description: Pass this value as `after` to get the next page. Any page can be short or empty.
      - name: incomplete
        number: 4
        type: boolean
        description: >-
          Items may be missing because a part of the region or its database is unavailable, or older messages are still
          being copied or indexed.

objects:
  - name: activityItem
    doc: >-
      ActivityItem is a mention of the user, the latest reply in a thread that they follow, or a reaction to their
      message. Its messages have their latest text.
    order: { decode: [unread, parent] }
    fields:
      - name: kind
        number: 1
        type: string
        required: true
        description: '`mention`, `reply` or `reaction`. Ignore items of other kinds.'
      - name: ts
        number: 2
        type: integer
        required: true
        min: 0
        go: int64
        description: The time of the event, or of the edit that added the mention, in Unix milliseconds.
      - name: event
        number: 3
        type: server.event
        required: true
        description: The message, including any edits, or the reaction.
      - name: parent
        number: 4
        type: server.event
        proto: Event
        description: >-
          The message that was reacted to, or the first message of the thread. Omitted if that first message is deleted
          or stored in another region.
      - name: unread
        number: 5
        type: integer
        min: 1
        description: >-
          The number of unread replies, or 1 for an unread mention or reaction. If the user has no mark in a thread, the
          room's read mark decides whether a mention in that thread is read.
