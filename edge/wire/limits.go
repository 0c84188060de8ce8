package wire

// Limits that apply to several features. Package event defines the limits on names, text and data.
const (
	// FrameBytes is the default size limit of a client's message.
	FrameBytes = 256 << 10
	// PageBytes is the maximum size of a page without its Authors. A larger page is shortened and has More set.
	PageBytes = 256 << 10
	// MaxPage is the maximum limit of history, list and members. DefaultPage is used if the request has no limit.
	MaxPage     = 200
	DefaultPage = 50
	// MaxUsers is the maximum number of users in a frame. Their names fit into the text of a join event.
	MaxUsers = 200
	// MaxInt is the largest integer that JSON clients represent exactly.
	MaxInt = 1<<53 - 1
)
