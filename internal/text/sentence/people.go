package sentence

// Sentences about other people, profiles and bots.
var (
	UserDeactivated = declareWithArgs("user_deactivated",
		"The account of {user} is deactivated.")
	UserBlocked = declare("user_blocked",
		"You've blocked this user. Unblock them first.")
	NameNotFound = declareWithArgs("name_not_found",
		`Couldn't find "{name}". Check the spelling, or enter a username.`)
	NameAmbiguous = declareWithArgs("name_ambiguous",
		`More than one person is named "{name}". Enter a username, such as {first} or {second}.`)
	NameUnconfirmed = declareWithArgs("name_unconfirmed",
		`Can't look up "{name}" while a region is unreachable. Check the username, or try again later.`)
	NameLookupLimit = declarePlural("name_lookup_limit",
		"More than {count} of these names isn't an exact username. Enter fewer at a time.",
		"More than {count} of these names aren't exact usernames. Enter fewer at a time.")
	ProfileNotAllowed = declare("profile_not_allowed",
		"This account can't have a profile.")
	ProfileNameInvisible = declare("profile_name_invisible",
		"This name is invisible. Enter a name that people can read.")

	BotNotFound = declare("bot_not_found",
		"You don't have a bot with this name.")
	BotNameTaken = declare("bot_name_taken",
		"You already have a bot with this name. Remove it first, or choose another name.")
	BotNotSuspended = declare("bot_not_suspended",
		"This bot isn't suspended, so it doesn't need a new token.")
	BotRevoked = declare("bot_revoked",
		"An administrator has revoked this bot. Delete it, and create a new one.")
	BotLimit = declarePlural("bot_limit",
		"You can have up to {count} bot. Remove one first.",
		"You can have up to {count} bots. Remove one first.")
	BotPrefixTaken = declareWithArgs("bot_prefix_taken",
		`You can't create bots, because other people's usernames start with "{prefix}". `+
			"Create the bot from another account.")
	BotCannotAddCreator = declare("bot_cannot_add_creator",
		"A bot can't add its creator back to a room.")
	BotCannotInviteCreator = declare("bot_cannot_invite_creator",
		"Your own bot can't invite you back to this room. Ask a member for a new link.")
	BotInOtherRooms = declare("bot_in_other_rooms",
		"This bot also works in other rooms. Remove it from this room instead.")
	OnlyOwnersRevokeBots = declare("only_owners_revoke_bots",
		"Only room owners can revoke webhooks and bots.")
	WebhookInEncryptedRoom = declare("webhook_in_encrypted_room",
		"Webhooks can't post in an end-to-end encrypted room.")
)
