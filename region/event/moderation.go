package event

import "strings"

// The first words of the events of KindSetting that ban a user from a room, or lift the ban. A space and the user's
// name follow.
const (
	SettingBanned   = "banned"
	SettingUnbanned = "unbanned"
)

// SettingRevoked is the first word of the event of KindSetting by which the server says that it has revoked an
// invitation. The names of its creator and of the excluded user who had joined by it follow, each after a space.
const SettingRevoked = "revoked"

// The reasons for which a message can be reported.
const (
	ReasonSpam          = "spam"
	ReasonHarassment    = "harassment"
	ReasonInappropriate = "inappropriate"
	ReasonOther         = "other"
)

// BanSetting returns the text of the event that bans a user, or lifts the ban.
func BanSetting(user string, isBanned bool) string {
	if isBanned {
		return SettingBanned + " " + user
	}
	return SettingUnbanned + " " + user
}

// ParseBan is the inverse of BanSetting. user is "" for any other text.
func ParseBan(setting string) (user string, isBanned bool) {
	word, user, _ := strings.Cut(setting, " ")
	if (word != SettingBanned && word != SettingUnbanned) || CheckUser(user) != nil {
		return "", false
	}
	return user, word == SettingBanned
}

// RevokedSetting returns the text of the event that says that an invitation was revoked because a user who had joined
// by it was removed, banned or deactivated.
func RevokedSetting(inviter, user string) string { return SettingRevoked + " " + inviter + " " + user }

// ParseRevoked is the inverse of RevokedSetting. Both names are "" for any other text.
func ParseRevoked(setting string) (inviter, user string) {
	words := strings.Split(setting, " ")
	if len(words) != 3 || words[0] != SettingRevoked {
		return "", ""
	}
	return words[1], words[2]
}

// CheckReason returns an error if a message cannot be reported for this reason.
func CheckReason(reason string) error {
	switch reason {
	case ReasonSpam, ReasonHarassment, ReasonInappropriate, ReasonOther:
		return nil
	}
	return invalid("%q: want spam, harassment, inappropriate or other", clip(reason))
}
