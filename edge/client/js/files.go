package js

import "embed"

// Files are the modules that the web client uses.
//
//go:embed clock.mjs connection.mjs cookie.mjs cursor.mjs event_stream.mjs order.mjs places.mjs transport.mjs uuid.mjs
//go:embed abort.mjs bytes.mjs pieces.mjs resume.mjs sync.mjs uploads.mjs waits.mjs e2e/*.mjs media/*.mjs
var Files embed.FS
