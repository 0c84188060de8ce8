client:
  - name: file
    number: 370
    struct: OpenFile
    summary: Checks whether the user can download a file. The HTTP API returns its URL.
    reply: [ok]
    fields:
      - { name: id, number: 1, type: id, required: true }
      - { name: conv, number: 2, type: conv, required: true }
      - { name: file, number: 3, type: fileId, required: true }

objects:
  - name: file
    struct: event.File
    message: File
    fields:
      - { name: id, number: 1, type: fileId, required: true }
      - name: name
        number: 2
        type: string
        required: true
        description: The file name that the sender provided. Treat it as text, not as a path.
      - name: type
        number: 3
        type: string
        required: true
        description: A media type that matches the content, such as image/jpeg.
      - { name: size, number: 4, type: count, required: true, go: int64 }
      - name: width
        number: 5
        type: count
        description: >-
          The display width of an image. It accounts for any rotation that browsers apply. Set for JPEG, PNG, APNG, GIF,
          WebP, BMP and AVIF.
      - { name: height, number: 6, type: count }
      - name: preview
        number: 7
        type: string
        format: byte
        go: '[]byte'
        description: >-
          A base64-encoded JPEG thumbnail of an image, up to 2 KiB. It measures up to 40 pixels. AVIF images have none.

  - name: uploadedFile
    struct: '-'
    message: FileID
    fields:
      - { name: id, number: 1, type: fileId, required: true }

types:
  - name: fileId
    type: string
    pattern: '^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,40}$'
    check: event.CheckFile
    description: The ID of an uploaded file.
