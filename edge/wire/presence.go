package wire

// Values of Presence.Status.
const (
	Online  = "online"
	Away    = "away"
	Offline = "offline"
)
