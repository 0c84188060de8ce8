// Package mention decides whom the names after an @ mean, by the rules of the web client: a username or a whole
// display name mentions its owner, and a name that is in doubt mentions nobody.
package mention
