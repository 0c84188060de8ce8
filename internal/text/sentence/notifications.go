package sentence

// The texts of pushes, and sentences about notification settings.
var (
	PushIncomingVoiceCall = declare("push_incoming_voice_call",
		"Incoming voice call")
	PushIncomingVideoCall = declare("push_incoming_video_call",
		"Incoming video call")
	PushMissedVoiceCall = declare("push_missed_voice_call",
		"Missed voice call")
	PushMissedVideoCall = declare("push_missed_video_call",
		"Missed video call")
	PushMessageDeleted = declare("push_message_deleted",
		"This message was deleted.")

	NotifyLevelLimit = declarePlural("notify_level_limit",
		"You can customize notifications for up to {count} conversation. Change your default setting instead.",
		"You can customize notifications for up to {count} conversations. Change your default setting instead.")
	NotifySettingLimit = declarePlural("notify_setting_limit",
		"You can apply this setting to up to {count} conversation. Remove it from another one first.",
		"You can apply this setting to up to {count} conversations. Remove it from another one first.")

	EmailOff = declare("email_off",
		"Email isn't set up on this server. Ask your administrator to configure notifications.smtp.")
	EmailMissing = declare("email_missing",
		"Enter your email address first.")
	EmailRejected = declare("email_rejected",
		"We couldn't send email to this address. Check it and try again.")
	EmailCodeExpired = declare("email_code_expired",
		"This code has expired. Request a new one.")
	EmailCodeIncorrect = declare("email_code_incorrect",
		"This code is incorrect. Enter the code from the latest email.")
	EmailCodeLimit = declarePlural("email_code_limit",
		"{count} code was sent today, which is the limit. Try again tomorrow.",
		"{count} codes were sent today, which is the limit. Try again tomorrow.")
)
