client:
  - name: profile
    number: 380
    struct: SetProfile
    summary: Updates the user's profile.
    doc: SetProfile changes the user's own profile. Nil fields keep their value, and empty ones lose it.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: name
        number: 2
        type: string
        max: event.MaxDisplayName
        go: '*string'
        description: >-
          The display name. Omit it to keep the current name, or send an empty string to remove it. A name can't consist
          only of invisible characters.
      - name: picture
        number: 3
        type: string
        max: event.MaxPicture
        go: '*string'
        description: >-
          A PNG, JPEG, GIF or WebP image as a data URL. An empty string removes the image. The image can have up to
          2,048 pixels per side, and a JPEG up to 64 scans.
      - name: status
        number: 1800
        type: string
        max: event.MaxStatus
        go: '*string'
        description: One line of text. An empty string removes the status.
      - name: status_until
        number: 1801
        type: integer
        min: 0
        max: MaxInt
        go: int64
        description: With `status`, when it expires, in Unix milliseconds. At most 10 years ahead.
      - name: time_zone
        number: 1802
        type: string
        max: event.MaxTimeZone
        go: '*string'
        description: An IANA time zone, such as `Europe/Berlin`. An empty string removes it.
      - name: hide_time
        number: 1803
        type: boolean
        field: HidesTime
        go: '*bool'
        description: While true, the time zone is removed and new ones are ignored.

  - name: users
    number: 381
    struct: GetProfiles
    message: Watch
    summary: Gets user profiles.
    reply: [profiles]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: users, number: 2, type: users, required: true, doc: Decoding removes duplicates. }

  - name: find
    number: 382
    summary: Searches for users by name.
    description: >-
      Omits deactivated users, and erased users until they set a profile again. If only contacts can be found, they are
      taken from up to 1,000 matches per shard. An exact username comes first.
    reply: [profiles]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: text
        number: 2
        type: string
        required: true
        max: MaxFindText
        description: >-
          Each word must match the start of a word in a display name or username. A word of three or more letters can
          match anywhere. Case and accents are ignored.
      - { name: limit, number: 3, type: integer, min: 1, max: MaxFound, default: MaxFound }
      - name: conv
        number: 4900
        type: conv
        description: >-
          Search the members of this conversation, whatever `users.directory` is. The user's own region answers, so this
          works while other regions are unreachable. The sender must be a member, and can't be a participant or a bot
          with a limited token. In a room with over 1,000 members, the server checks at most 1,000 matching users,
          whether or not they are members.

server:
  - name: profile
    number: 380
    summary: A user changed their profile.
    description: Sent on a best-effort basis when the user's own profile or a watched one changes.
    doc: Profile is what others see of a user, besides the user name. It is an item of Profiles, or announces a change.
    pushed: true
    item: profile
    fields:
      - { name: user, number: 1, type: user, required: true }
      - name: name
        number: 2
        type: string
        required: true
        description: The display name. Empty if the user has not set one.
      - name: picture
        number: 3
        type: string
        description: The path of the profile image, relative to any region's URL. The path changes when the image does.
      - name: bot
        number: 1200
        type: boolean
        field: IsBot
        description: >-
          The user is or was a bot. A `profile` frame may omit it even for a bot, so keep the value from `profiles`.
      - name: deactivated
        number: 2600
        type: boolean
        field: IsDeactivated
        description: >-
          The user's account is deactivated. A `profile` frame may omit it even then, so keep the value from `profiles`.
      - { name: status, number: 1800, type: string, description: "The user's status text." }
      - name: status_until
        number: 1801
        type: integer
        go: int64
        description: When the status expires, in Unix milliseconds. No frame announces the expiry.
      - name: time_zone
        number: 1802
        type: string
        description: An IANA time zone, for showing the user's local time.
      - name: hide_time
        number: 1803
        type: boolean
        field: HidesTime
        description: The user doesn't share their local time.

  - name: profiles
    number: 381
    summary: The response to `users` or `find`.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: users
        number: 2
        type: array
        items: profile
        required: true
        description: For `users`, in the requested order.
      - name: can_set_status
        number: 1800
        type: boolean
        description: The user can set a status and time zone. Sent only if `users` requested their own profile.
      - name: incomplete
        number: 3500
        type: boolean
        description: For `find`, the text is so common that matching users may be missing. Ask the user to type more.
      - { name: conv, number: 4900, type: conv, description: "For `find`, the conversation whose members were searched." }
      - name: members
        number: 4901
        type: array
        items: member
        description: With `conv`, the home region and role of each user, in the same order.
