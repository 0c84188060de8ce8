client:
  - name: notify
    number: 522
    summary: Updates conversation and notification settings, and returns all of them.
    doc: >-
      Notify changes the user's settings for conversations, and when and how the user is notified. It requests all of
      these settings. Fields that are missing keep their value.
    reply: [notify]
    order:
      decode: [saved, ref, quiet, email, email_code]
      proto: [quiet, email, email_code, favourite, marked_unread]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: conv
        number: 2
        type: conv
        description: >-
          The conversation that the level applies to. If omitted, the level becomes the default for conversations
          without their own.
      - { name: level, number: 3, type: newLevel }
      - { name: favourite, number: 800, type: favourite, go: '*bool', read: r.convSetting($name) }
      - { name: marked_unread, number: 801, type: markedUnread, go: '*bool', read: r.convSetting($name) }
      - name: quiet
        number: 4
        type: quietHours
        read: r.newQuietHours($name)
        description: Set to null or an empty object to turn off quiet hours.
      - { name: email, number: 5, type: email, go: '*string' }
      - { name: email_code, number: 650, type: emailCode }
      - name: ref
        number: 2610
        type: eventId
        read: r.notifyRef(f)
        then: r.checkConvChange(f)
        description: The first unread message with `marked_unread`, or the message that `saved` applies to.
      - name: saved
        number: 2611
        type: boolean
        go: '*bool'
        read: r.convSetting($name)
        description: >-
          Whether `ref` is one of the user's saved messages. A user can save 500 messages. Only the ID is stored, so
          read the message with `history`.

server:
  - name: notify
    number: 520
    struct: Notifications
    summary: The user's conversation and notification settings.
    doc: Notifications answers a Notify, or has the settings after another client of the user has changed them.
    pushed: true
    order: { decode: [email_confirmed, favourites, marked_unread, changed, saved, unread_from, email, convs, quiet] }
    fields:
      - { name: re, number: 1, type: id, description: Omitted when the frame announces a change made elsewhere. }
      - name: level
        number: 2
        type: level
        description: >-
          Omitted if the user has not set a level. The default is `all` in direct conversations and `mentions` in rooms.
      - name: convs
        number: 3
        type: object
        keys: conv
        values: level
        required: true
        go: '[]ConvLevel'
        proto: repeated LevelOfConv
        read: r.convLevels($name)
        write: appendConvLevels
      - { name: quiet, number: 4, type: quietHours }
      - name: email
        number: 5
        type: email
        go: '*string'
        description: Empty if the user has set no address. Omitted if email is disabled on the server.
      - name: email_confirmed
        number: 650
        type: boolean
        description: The user has confirmed the address. Digests are only sent to confirmed addresses.
      - { name: favourites, number: 800, type: array, items: conv }
      - name: marked_unread
        number: 801
        type: array
        items: conv
        description: The conversations that are shown as unread, regardless of the read mark.
      - name: changed
        number: 802
        type: ms
        description: The time of the latest change. If two frames have the same time, the one that arrives last wins.
      - name: saved
        number: 2610
        type: array
        items: bookmark
        description: The saved messages, the latest saved last.
      - name: unread_from
        number: 2611
        type: array
        items: bookmark
        description: The first unread message of each conversation that was marked as unread from a message.

objects:
  - name: bookmark
    doc: Bookmark names a message.
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: ref, number: 2, type: eventId, required: true }

  - name: quietHours
    description: The daily period during which notifications are paused. Set all three fields or none.
    doc: QuietHours are the times of the day between which a user is not notified. The zero value means none.
    then: r.checkQuietHours(f)
    fields:
      - name: from
        number: 1
        type: string
        pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$'
        read: r.quietField($name, $max)
        when: f != (QuietHours{})
        description: A time such as 22:00.
      - name: to
        number: 2
        type: string
        pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$'
        read: r.quietField($name, $max)
        when: f != (QuietHours{})
      - name: zone
        number: 3
        type: string
        max: MaxZone
        read: r.quietField($name, $max)
        when: f != (QuietHours{})
        description: An IANA time zone name, such as Europe/Berlin.

entries:
  - name: convLevel
    message: LevelOfConv
    description: In JSON, it is an entry of an object.
    doc: ConvLevel is the level of one conversation.
    fields:
      - { name: conv, number: 1, type: conv, required: true }
      - { name: level, number: 2, type: level, required: true }

types:
  - { name: level, type: string, enum: [all, mentions, none], description: Which messages trigger a notification. }
  - { name: favourite, type: boolean, description: Whether `conv` is a favorite. }
  - name: markedUnread
    type: boolean
    description: >-
      Whether `conv` is marked as unread, regardless of the read mark. With `ref`, clients open the conversation at that
      message.
  - name: newLevel
    type: string
    enum: [all, mentions, none, default, '']
    read: r.level($name)
    description: Which messages trigger a notification. `default` or an empty string resets the level.
  - name: email
    type: string
    max: MaxEmail
    pattern: '^$|^[^\s@]+@[^\s@]+$'
    check: checkEmail
    description: >-
      The address for digests of unread messages. An empty string turns them off. Each request with an address emails a
      new code.
  - name: emailCode
    type: string
    pattern: '^[0-9]{6}$'
    check: checkEmailCode
    description: The confirmation code that was emailed to the address. It is valid for an hour.
