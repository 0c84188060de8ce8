// Package wirepb is generated from wire.proto, which is generated from edge/wire/frames. It has the frames of the
// client protocol in their binary form.
package wirepb
