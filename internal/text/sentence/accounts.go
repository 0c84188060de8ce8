package sentence

// Sentences about signing up, signing in, and a user's own account.
var (
	AccountsOff = declare("accounts_off",
		"Built-in accounts are turned off. Ask your administrator to set auth.accounts.enabled.")
	AccountCreated = declare("account_created",
		"Your account was created. Sign in to continue.")
	AccountNeedsInvite = declare("account_needs_invite",
		"You need an invite link to create an account.")
	AccountManagedByProvider = declare("account_managed_by_provider",
		"Your sign-in provider manages this account.")
	AccountChangedElsewhere = declare("account_changed_elsewhere",
		"Your account was just changed on another device. Try again.")
	AccountChangedTooOften = declare("account_changed_too_often",
		"This account has been changed too often. Ask an operator.")
	OwnAccountDeactivated = declare("own_account_deactivated",
		"Your account is deactivated. Ask your administrator to reactivate it.")
	AdministratorExists = declare("administrator_exists",
		"This server already has an administrator. Ask them for an invite link.")

	UsernameTaken = declare("username_taken",
		"This username is taken. Choose another one.")
	UsernameUnavailable = declare("username_unavailable",
		"This username isn't available. Choose another one.")
	UsernameReserved = declare("username_reserved",
		"This username is reserved. Choose another one.")
	UsernameInvalid = declare("username_invalid",
		"Use 2 to 32 letters, numbers, periods, hyphens or underscores, starting with a letter or number.")
	UsernameImported = declare("username_imported",
		"An imported account has this username. If it's yours, claim it with the link that you were sent, "+
			"or ask your administrator for one. Otherwise, choose another username.")
	UsernameContested = declare("username_contested",
		"Someone else is signing up with this username. Choose another one.")
	UsernameNotReserved = declare("username_not_reserved",
		"Couldn't reserve your username because a region is unreachable. Try again in a few minutes.")
	UsernameOrEmailMissing = declare("username_or_email_missing",
		"Enter your username or email address.")

	PasswordTooShort = declarePlural("password_too_short",
		"Use at least {count} character. A few unrelated words work well.",
		"Use at least {count} characters. A few unrelated words work well.")
	PasswordTooLong = declarePlural("password_too_long",
		"Use at most {count} character.",
		"Use at most {count} characters.")
	PasswordTooEasy = declare("password_too_easy",
		"This password is too easy to guess. Avoid common passwords, patterns and your username.")
	PasswordUnchanged = declare("password_unchanged",
		"Choose a password that's different from your current one.")
	PasswordIncorrect = declare("password_incorrect",
		"Incorrect password.")
	SignInIncorrect = declare("sign_in_incorrect",
		"Incorrect username or password.")
	TooManyAttempts = declare("too_many_attempts",
		"Too many attempts. Try again in a minute.")
	TooManyAttemptsMinutes = declarePlural("too_many_attempts_minutes",
		"Too many attempts. Try again in {count} minute.",
		"Too many attempts. Try again in {count} minutes.")
	SessionEnded = declare("session_ended",
		"Your session has ended. Sign in again.")
	ProofNeeded = declare("proof_needed",
		"Confirm your password or passkey to continue.")
	CredentialsReadOnly = declare("credentials_read_only",
		"You can't change how you sign in while your home region is down. Try again later.")
	LastCredential = declare("last_credential",
		"This is your only way to sign in. Add a passkey or password first.")
	CredentialRemoved = declare("credential_removed",
		"This was already removed from your account.")
	TerminalCodeInvalid = declare("terminal_code_invalid",
		"This code is incomplete or has expired. Copy all of it, or open the link again for a new one.")
	DeviceCannotApprove = declare("device_cannot_approve",
		"This device can't approve another one. Use a device on which you signed in with your password or passkey.")

	PasskeyNotYours = declare("passkey_not_yours",
		"This passkey doesn't belong to your account.")
	PasskeyLimit = declare("passkey_limit",
		"You have too many passkeys. Remove one first.")
	PasskeyNameMissing = declare("passkey_name_missing",
		"Enter a name for this passkey.")
	PasskeyRemoved = declare("passkey_removed",
		"This passkey was removed from your account.")
	PasskeyRequestExpired = declare("passkey_request_expired",
		"The passkey request has expired. Try again.")
	PasskeyRejected = declare("passkey_rejected",
		"This passkey wasn't accepted. Try another passkey or your password.")
	PasskeyUnverified = declare("passkey_unverified",
		"This passkey couldn't be verified. Try again, or use another device.")
	PasskeysNeedDomain = declare("passkeys_need_domain",
		"Passkeys need a domain name. Ask your administrator to set auth.accounts.passkey_domain.")
	PasskeysWrongDomain = declareWithArgs("passkeys_wrong_domain",
		"Passkeys work only on {domain} and its subdomains.")
	PasskeysWrongOrigin = declare("passkeys_wrong_origin",
		"Passkeys don't work at this address. Ask your administrator to add it to edge.origins.")

	LinkInvalid = declare("link_invalid",
		"This link isn't valid. Check that you copied all of it, or ask for a new one.")
	LinkReplaced = declare("link_replaced",
		"A newer link was sent, so this one no longer works. Use the latest link.")
	LinkExpired = declare("link_expired",
		"This link has expired or was already used. Ask for a new one.")

	AccountEmailOff = declare("account_email_off",
		"Email isn't set up on this server. Ask your administrator for help.")
	AccountEmailInvalid = declare("account_email_invalid",
		"Enter an email address, such as name@example.net.")
	AccountEmailLimit = declare("account_email_limit",
		"Too many confirmation emails were sent today. Try again tomorrow.")

	ExportRunning = declare("export_running",
		"Another export is running. Try again when it has finished.")
)
