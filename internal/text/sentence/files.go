package sentence

// Sentences about uploading, sending and downloading files.
var (
	FileEmpty = declare("file_empty",
		"This file is empty.")
	FileTooLargeBytes = declarePlural("file_too_large_bytes",
		"This file is too large. The limit is {count} byte.",
		"This file is too large. The limit is {count} bytes.")
	FileTooLargeKB = declareWithArgs("file_too_large_kb",
		"This file is too large. The limit is {size} KB.")
	FileTooLargeMB = declareWithArgs("file_too_large_mb",
		"This file is too large. The limit is {size} MB.")
	FileTooLargeGB = declareWithArgs("file_too_large_gb",
		"This file is too large. The limit is {size} GB.")
	FileTypeNotAllowed = declareWithArgs("file_type_not_allowed",
		"Files of type {type} aren't allowed. Allowed types: {types}.")
	FileOverQuota = declare("file_over_quota",
		"You don't have enough storage left for this file. Delete messages with files to free up space.")
	UploadWaitsForUser = declare("upload_waits_for_user",
		"You're uploading too many files at once. This one will start when another finishes.")
	UploadWaitsForServer = declare("upload_waits_for_server",
		"The server is busy with other uploads. This one will start shortly.")

	FileUploadGone = declareWithArgs("file_upload_gone",
		"File {id} is no longer available. Upload it again.")
	FileOutsideZone = declare("file_outside_zone",
		"This file was uploaded outside this room's zone. Upload it again.")
	FilePinnedToZone = declareWithArgs("file_pinned_to_zone",
		"This file is in a room pinned to the {zone} zone, so you can't send it outside that zone.")
	FileGone = declare("file_gone",
		"This file is no longer available. Ask the sender to share it again.")
	FileUnreadable = declare("file_unreadable",
		"The server can't read or store this file. If this continues, contact your administrator.")
)
