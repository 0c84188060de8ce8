package sentence

// Sentences about rooms, groups and direct messages, and their members.
var (
	ConversationNotFound = declareWithArgs("conversation_not_found",
		"Conversation {conv} doesn't exist, or you aren't a member of it.")
	ConversationNotArrived = declare("conversation_not_arrived",
		"This conversation hasn't arrived yet. It will appear when it does, unless you were removed from it.")
	ConversationCannotStart = declare("conversation_cannot_start",
		"This conversation can't be started.")

	GroupCannotAdd = declare("group_cannot_add",
		"You can't add people to a group. Create a room instead.")
	GroupCannotRemove = declare("group_cannot_remove",
		"You can't remove people from a group.")
	GroupCannotBan = declare("group_cannot_ban",
		"You can't ban people from a group. Start a new one without them.")
	GroupCannotBlock = declare("group_cannot_block",
		"You can't block a group. Mute or hide it instead.")
	GroupHasNoDetails = declare("group_has_no_details",
		"A group doesn't have a name, a topic or owners.")
	GroupHasNoSettings = declare("group_has_no_settings",
		"A group can't be made public, archived or deleted.")
	DirectCannotAdd = declare("direct_cannot_add",
		"You can't add people to a direct message. Create a room instead.")
	DirectCannotRemove = declare("direct_cannot_remove",
		"You can't remove people from a direct message.")
	DirectCannotBan = declare("direct_cannot_ban",
		"You can't ban people from a direct message. Block them instead.")
	DirectHasNoDetails = declare("direct_has_no_details",
		"A direct message doesn't have a name, a topic or owners.")
	DirectHasNoSettings = declare("direct_has_no_settings",
		"A direct message can't be made public, archived or deleted.")

	RoomNotFound = declareWithArgs("room_not_found",
		"Room {conv} doesn't exist.")
	RoomNotPublic = declare("room_not_public",
		"This room doesn't exist, or it's no longer open to everyone.")
	RoomDeleted = declare("room_deleted",
		"This room was deleted.")
	RoomArchived = declare("room_archived",
		"This room is archived.")
	RoomImporting = declare("room_importing",
		"This room is still being imported. Try again later.")
	RoomRestoring = declare("room_restoring",
		"This room's history is being restored. Try again later.")
	RoomNameInvisible = declare("room_name_invisible",
		"This name is invisible. Choose a name with a letter, a digit or a symbol.")
	RoomNameTaken = declareWithArgs("room_name_taken",
		"A public room named “{name}” already exists. Choose another name, or make this room private.")
	RoomNeedsName = declare("room_needs_name",
		"A public room needs a name.")
	RoomNeedsOwner = declare("room_needs_owner",
		"A room needs at least one owner. Make someone else an owner first.")
	EncryptedRoomNotPublic = declare("encrypted_room_not_public",
		"An encrypted room can't be public.")
	EncryptedRoomFull = declarePlural("encrypted_room_full",
		"An encrypted room can have at most {count} member.",
		"An encrypted room can have at most {count} members.")
	OnlyOwnersChangeDetails = declare("only_owners_change_details",
		"Only room owners can change the name, topic and roles.")
	OnlyOwnersChangeSettings = declare("only_owners_change_settings",
		"Only room owners can change a room's settings or delete it.")

	NoLongerMember = declare("no_longer_member",
		"You're no longer a member of this room.")
	UserNotMember = declareWithArgs("user_not_member",
		"{user} isn't in this room.")
	UserNeverMember = declareWithArgs("user_never_member",
		"{user} has never been in this room.")
	OnlyOwnersRemove = declareWithArgs("only_owners_remove",
		"Only room owners can remove {user}.")
	OnlyOwnersBan = declare("only_owners_ban",
		"Only room owners can manage bans.")
	CannotBanYourself = declare("cannot_ban_yourself",
		"You can't ban yourself.")
	YouAreBanned = declare("you_are_banned",
		"You're banned from this room.")
	UserBanned = declareWithArgs("user_banned",
		"{user} is banned from this room.")
	UserBannedByAdministrator = declareWithArgs("user_banned_by_administrator",
		"An administrator banned {user}. Only an administrator can unban them.")

	InviteExpired = declare("invite_expired",
		"This invite link has expired or was revoked. Ask for a new one.")
	InviteInvalid = declare("invite_invalid",
		"This invite link is no longer valid. Ask for a new one.")
	InviteBeforeRemoval = declare("invite_before_removal",
		"You were removed from this room, so you need a new invite link to rejoin.")
	InviteRoomArchived = declare("invite_room_archived",
		"This invite link is for a room that has been archived.")
	InviteNeedsAccount = declare("invite_needs_account",
		"This invite link is only for people who have an account. Ask your administrator for one.")
	InviteLimit = declarePlural("invite_limit",
		"This room has reached the limit of {count} invite link. Revoke one first.",
		"This room has reached the limit of {count} invite links. Revoke one first.")
	InviteNotYours = declare("invite_not_yours",
		"Only the link's creator or a room owner can revoke it.")

	ZoneCannotCreate = declareWithArgs("zone_cannot_create",
		"You can't create a room in the {zone} zone because your region, {region}, doesn't store rooms for that zone.")
	ZoneExcludesRegion = declareWithArgs("zone_excludes_region",
		"Rooms in the {zone} zone can't be stored in {region}.")
	ZoneExcludesUser = declareWithArgs("zone_excludes_user",
		"{user} can't join this room. It's stored only in the {zone} zone, and their home region, {region}, "+
			"can't store it.")
	ZoneHomeDown = declare("zone_home_down",
		"This room is unavailable while your home region is down, because it's stored only in its zone.")
	ZoneReadOnly = declareWithArgs("zone_read_only",
		"This room is read-only for now, because your region no longer stores rooms of the {zone} zone.")
	ZoneCannotForward = declareWithArgs("zone_cannot_forward",
		"This message is stored only in the {zone} zone. "+
			"You can forward it only to rooms that stay within the same regions.")
)
