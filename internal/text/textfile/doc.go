// Package textfile reads the text files that operators write: PEM files, secrets, keys and settings, as editors and
// shells on any system save them.
//
// Read returns UTF-8 without a byte order mark, also where the file is in UTF-16, as Notepad and PowerShell write it.
// KeyPair reads a certificate with its key in the same way.
//
// Lines and Secret leave out comments. Every file of lines is read through them, so a comment means the same in all.
//
// The package keeps no state.
package textfile
