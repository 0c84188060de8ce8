package sentence

// Sentences about calls.
var (
	CallInGroup = declare("call_in_group",
		"Calls aren't available in groups.")
	CallNotDirect = declare("call_not_direct",
		"You can only call another person in a direct message.")
	CallRejected = declare("call_rejected",
		"This call can't be connected.")
	CallToBot = declare("call_to_bot",
		"Bots can't take calls.")
)
