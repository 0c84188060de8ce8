package wire

const (
	// MaxInvitation is the size limit of an invitation's token, in bytes.
	MaxInvitation = 128
	// DefaultInvitationUses is how many users may join with an invitation if the request has no uses.
	DefaultInvitationUses = 100
)
