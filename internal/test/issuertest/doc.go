// Package issuertest runs an OpenID provider for tests: the example server of github.com/zitadel/oidc.
package issuertest
