package admin

// Remains is what is left of a person's access after all their tokens were revoked.
type Remains struct {
	SuspendedBots   []string `json:"suspended_bots,omitempty"` // they keep their rooms, and wait for a new token
	HasPassword     bool     `json:"password,omitempty"`
	Passkeys        int      `json:"passkeys,omitempty"`
	HasEmail        bool     `json:"email,omitempty"` // reset links can be requested for it
	IsAdministrator bool     `json:"admin,omitempty"`
}
