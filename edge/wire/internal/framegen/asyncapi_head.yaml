asyncapi: 3.0.0
info:
  title: Parley client protocol
  version: '1'
  description: >-
    Each WebSocket message carries one frame: a JSON object whose `t` field is its type. A request has an `id`, which
    the response echoes as `re`. The first frame must be `hello` with a token. The protocol only ever gains optional
    fields and new frame types, so clients must ignore those they do not recognize. Text limits are measured in UTF-8
    bytes, not characters.
  license:
    name: Apache 2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
defaultContentType: application/json

servers:
  region:
    host: us-east.example.net
    protocol: wss
    description: Any node in any region. `GET /v1/locate` lists the other regions.

channels:
  socket:
    address: /v1/ws
    description: Uses the `parley.v1.json` subprotocol, which is also the default.
    bindings:
      ws:
        method: GET
    messages:
