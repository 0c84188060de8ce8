client:
  - name: push
    number: 520
    summary: Adds a browser's Web Push subscription.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: subscription, number: 2, type: pushSubscription, required: true }
      - name: secret
        number: 1240
        type: string
        min: 22
        max: 128
        check: checkWorkerSecret
        description: >-
          A random string with which the service worker maintains the subscription without a token. It is valid as long
          as the subscription is.

  - name: unpush
    number: 521
    summary: Removes a Web Push subscription.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: endpoint, number: 2, type: endpoint, required: true }

objects:
  - name: pushSubscription
    description: The subscription returned by `PushManager.subscribe`.
    handwritten: true
    fields:
      - { name: endpoint, number: 1, type: endpoint, required: true }
      - { name: keys, number: 2, type: pushKeys, required: true, field: '-' }
      - { field: P256DH, go: string, doc: "P256DH is the browser's public key, in base64url." }
      - { field: Auth, go: string, doc: 'Auth is its secret, in base64url.' }

  - name: pushKeys
    struct: '-'
    message: PushKeys
    fields:
      - { name: p256dh, number: 1, type: string, required: true, description: 'A P-256 public key, in base64url.' }
      - { name: auth, number: 2, type: string, required: true, description: '16 bytes in base64url.' }

types:
  - name: endpoint
    type: string
    max: MaxEndpoint
    pattern: '^https?://'
    read: r.endpoint()
    description: The URL of a push service.
