package event

// Limits of the client protocol, in bytes.
const (
	MaxUser        = 64
	MaxKey         = 64
	MaxText        = 16 << 10
	MaxData        = 64 << 10
	MaxName        = 256
	MaxTopic       = 1 << 10 // of a room
	MaxMentions    = 50      // users
	MaxDisplayName = 128
	MaxStatus      = 400 // on a profile
	MaxTimeZone    = 64
	MaxPicture     = 32 << 10 // as a data URL
	MaxFiles       = 10       // in a message
	MaxFileName    = 255
	MaxFileType    = 127
	MaxPreview     = 2 << 10
	MaxQuery       = 512 // of a search for messages

	// MaxInvitationUses is how many users may join by one invitation.
	MaxInvitationUses = 100_000
	maxRegion         = 32
	maxKind           = 64
	maxOriginSuffix   = 10
)
