// Package keyringtest has keyrings with fixed keys, which tests refer to by number. Number 0 is keyring.Plaintext.
package keyringtest
