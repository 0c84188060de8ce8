client:
  - name: sync
    number: 4800
    summary: Makes the requests of a first screen together.
    description: Each part is a request with its own `id`, limits and response, as if it had been sent alone.
    reply: [synced]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - name: watch
        number: 2
        type: client.watch
        description: Users who share no conversation with this user are skipped, and listed in `synced`.
      - { name: threads, number: 3, type: client.threads }
      - { name: activity, number: 4, type: client.activity }
      - name: notify
        number: 5
        type: client.notify
        then: r.checkChangesNothing($name, $value)
        description: It only reads the settings, so it has no field but `id`.
      - { name: pins, number: 6, type: client.pins }
      - { name: users, number: 7, type: client.users }
      - { name: blocks, number: 8, type: client.blocks }
      - name: known
        number: 9
        type: array
        items: digest
        max: MaxKnown
        then: r.checkKnown($name, $value)
        description: The digests of earlier responses that the client still has.

server:
  - name: synced
    number: 4800
    summary: The response to `sync`, which follows those of its parts.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - name: digests
        number: 2
        type: array
        items: partDigest
        description: One for each response that is worth keeping, including the unchanged ones.
      - { name: skipped, number: 3, type: array, items: user, description: The users of `watch` who aren't watched. }

  - name: unchanged
    number: 4801
    summary: Replaces the response to a part of `sync` if the client has it already.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: digest, number: 2, type: digest, required: true, description: One of those in `known`. }

objects:
  - name: partDigest
    description: The digest of the response to a part of `sync`.
    doc: PartDigest is the digest of the response to a part of a Sync.
    fields:
      - { name: re, number: 1, type: id, required: true }
      - { name: digest, number: 2, type: digest, required: true }

types:
  - name: digest
    type: string
    max: MaxDigest
    description: Identifies the content of a response, apart from its `re`. It is valid on any node.
