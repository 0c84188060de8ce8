package coded

// Code is the reason for a refusal.
type Code string

// The codes of the client protocol, which docs/reference/protocol.md describes.
const (
	BadRequest      Code = "bad_request"
	Unauthenticated Code = "unauthenticated"
	Forbidden       Code = "forbidden"
	NotFound        Code = "not_found"
	Conflict        Code = "conflict"
	TooLarge        Code = "too_large"
	RateLimited     Code = "rate_limited"
	Unavailable     Code = "unavailable"
	Internal        Code = "internal"
	// Unsupported means that the log does not know the command until the region's upgrade is finalized, or that another
	// voter or region runs an earlier version, which would lose a part of the request.
	Unsupported Code = "unsupported"
)

// The codes with which only a commit log refuses a command.
const (
	// Moved means that the user's home is another region. That region may have accepted the same request already.
	Moved Code = "moved"
	// BacklogFull means that the log cannot store more until the database catches up, or its disk has space again. A
	// log that was rolled back also returns this code, until it is recovered.
	BacklogFull Code = "full"
	// NotBackfilled means that the request needs an event that is still being copied here.
	NotBackfilled Code = "not_backfilled"
	// WrongPosition means that the log is not at the position from which a batch, a backfill or a report of
	// measurements continues.
	WrongPosition Code = "void"
	// MissingEvents means that the log lacks events that precede the events in a batch from a link.
	MissingEvents Code = "missing"
	// NameReserved means that a region is registering the name, or may already have registered it.
	NameReserved Code = "reserved"
)

// Public returns the code of the client protocol that stands for c.
func (c Code) Public() Code {
	switch c {
	case Moved, BacklogFull, NotBackfilled, WrongPosition, MissingEvents, NameReserved:
		return Unavailable
	}
	return c
}
