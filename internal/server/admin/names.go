package admin

// These are headers, not fields, because they apply to all routes.
const (
	// ExactUserHeader is set in a request that may name a future user, although another spelling exists.
	ExactUserHeader = "Parley-Exact-User"
	// CheckUserHeader overrules ExactUserHeader. A Client always sends that one, or a node of 1.3.0 would act on the
	// user with the other spelling.
	CheckUserHeader = "Parley-Check-User"
)

// UserRequest is a request that only names a user.
type UserRequest struct {
	User string `json:"user"`
}
