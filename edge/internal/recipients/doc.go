// Package recipients serves the HTTP requests that come without a token from the recipients of notifications: the
// unsubscribe link of a digest, and the service worker of a browser. Each has a user and a secret instead.
//
// # Guarantees
//
//   - Any region serves any user, and never redirects.
//   - GET changes nothing, since mail scanners follow links.
//   - No body is read before the secret is checked. An unknown user and a wrong secret get the same response.
//   - A node handles at most maxRequests at once, and maxUserRequests for one user. Each address has a rate limit.
//
// # Left to others
//
// accounts.Recipients checks the secrets and makes the changes, in the region that serves the user.
package recipients
