package sentence

// Sentences about the state of the server.
var (
	ServerUnavailable = declare("server_unavailable",
		"Parley is temporarily unavailable. Try again in a moment.")
	ServerBusy = declare("server_busy",
		"The server is busy. Try again in a moment.")
	ServerError = declare("server_error",
		"Something went wrong on the server. Try again.")
	NetworkRateLimited = declare("network_rate_limited",
		"Too many requests from your network. Try again in a moment.")
)
