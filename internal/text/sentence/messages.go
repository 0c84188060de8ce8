package sentence

// Sentences about messages, and about searching them.
var (
	MessageNotFound = declareWithArgs("message_not_found",
		"Message {id} doesn't exist in this conversation.")
	MessageRejected = declare("message_rejected",
		"This message can't be sent.")
	MessageNotChecked = declare("message_not_checked",
		"This message couldn't be checked. Try again.")
	MessageTooLongToCheck = declare("message_too_long_to_check",
		"This message is too long to be checked. Shorten it and try again.")
	MessageNotEncrypted = declare("message_not_encrypted",
		"This conversation is end-to-end encrypted, and this message isn't. "+
			"Send it from an app that supports encryption.")
	MessageAlreadyDeleted = declare("message_already_deleted",
		"This message has already been deleted.")
	HistoryUnavailable = declare("history_unavailable",
		"Older messages are temporarily unavailable.")
	OnlyOwnersPost = declare("only_owners_post",
		"Only owners can post in this room.")
	OnlyOwnersPostButReact = declare("only_owners_post_but_react",
		"Only owners can post in this room. You can react with an emoji.")

	EditNotYours = declare("edit_not_yours",
		"You can only edit your own messages.")
	EditCall = declare("edit_call",
		"Calls can't be edited.")
	EditForwarded = declareWithArgs("edit_forwarded",
		"This message was forwarded from {user}, so you can't edit it.")
	EditRoomChange = declare("edit_room_change",
		"Room changes can't be edited or deleted.")
	DeleteNotYours = declare("delete_not_yours",
		"Only the author or a room owner can delete this message.")
	DeleteNotice = declare("delete_notice",
		"Join and leave notices can't be deleted.")
	ForwardChanged = declare("forward_changed",
		"This message can't be forwarded. It may have been edited or deleted.")
	ForwardEncrypted = declare("forward_encrypted",
		"Encrypted messages can't be forwarded. Send a copy instead.")

	PinDeleted = declare("pin_deleted",
		"Only messages that haven't been deleted can be pinned.")
	PinLimit = declarePlural("pin_limit",
		"You can pin up to {count} message in a conversation. Unpin one first.",
		"You can pin up to {count} messages in a conversation. Unpin one first.")
	UnpinRejected = declare("unpin_rejected",
		"This message can't be unpinned.")
	OnlyOwnersPin = declare("only_owners_pin",
		"Only owners can pin messages in this room.")
	SavedLimit = declarePlural("saved_limit",
		"You can save up to {count} message. Remove one first.",
		"You can save up to {count} messages. Remove one first.")

	ReportOwnMessage = declare("report_own_message",
		"You can't report your own message.")
	ReportMessageGone = declare("report_message_gone",
		"This message doesn't exist, or it was deleted.")
	ReportLimit = declare("report_limit",
		"You have too many open reports. Wait until an administrator has reviewed them.")

	SearchEmpty = declare("search_empty",
		`Enter a word, a "phrase" or a filter (from:, in:, before:, after:, on: or has:).`)
	SearchTooBroad = declare("search_too_broad",
		"Too many messages match. Narrow your search with another word, a date or in:NAME.")
	SearchCharacterLimit = declarePlural("search_character_limit",
		"This search is too long. Use at most {count} character.",
		"This search is too long. Use at most {count} characters.")
	SearchWordLimit = declarePlural("search_word_limit",
		"This search is too long. Use at most {count} word.",
		"This search is too long. Use at most {count} words.")
	SearchInvalidFrom = declareWithArgs("search_invalid_from",
		"{filter} isn't a valid filter. Use a username, such as from:bob.")
	SearchInvalidIn = declareWithArgs("search_invalid_in",
		`{filter} isn't a valid filter. Use a room or a username, such as in:bob or in:"book club".`)
	SearchInvalidHas = declareWithArgs("search_invalid_has",
		"{filter} isn't a valid filter. Use has:file or has:link.")
	SearchInvalidDate = declareWithArgs("search_invalid_date",
		"{filter} isn't a valid filter. Use a date, such as 2026-12-24, or a time, such as 2026-12-24T18:00:00+01:00.")
)
