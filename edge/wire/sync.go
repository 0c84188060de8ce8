package wire

// Limits of Sync.Known.
const (
	// MaxKnown is the maximum number of digests.
	MaxKnown = 16
	// MaxDigest is the maximum size of each, in bytes.
	MaxDigest = 64
)

// Parts returns the requests in the frame. The watch comes first.
func (f *Sync) Parts() []ClientFrame {
	parts := appendPart(nil, f.Watch)
	parts = appendPart(parts, f.Threads)
	parts = appendPart(parts, f.Activity)
	parts = appendPart(parts, f.Notify)
	parts = appendPart(parts, f.Pins)
	parts = appendPart(parts, f.Users)
	return appendPart(parts, f.Blocks)
}

// appendPart appends a request unless it is nil.
func appendPart[T any, Frame interface {
	*T
	ClientFrame
}](parts []ClientFrame, f Frame) []ClientFrame {
	if f == nil {
		return parts
	}
	return append(parts, f)
}

func (r *reader) checkChangesNothing(name string, f *Notify) {
	if f != nil && *f != (Notify{ID: f.ID}) {
		r.fail(name, CodeBadRequest, "want only an id: send changes in a frame of their own")
	}
}

func (r *reader) checkKnown(name string, digests []string) {
	if len(digests) > MaxKnown {
		r.fail(name, CodeTooLarge, "%d digests: want at most %d", len(digests), MaxKnown)
	}
	for _, digest := range digests {
		if len(digest) > MaxDigest {
			r.fail(name, CodeTooLarge, "%d bytes: want digests of at most %d", len(digest), MaxDigest)
		}
	}
}
