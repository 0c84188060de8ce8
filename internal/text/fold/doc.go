// Package fold brings text into the form in which Parley searches and compares it: without case, accents, styles and
// invisible characters, and with the letters that people type instead of rare ones. "Straße" becomes "strasse".
//
// The search index stores folded words, so a change here needs a new revision of it. The web client has the same rules
// in shared/fold.mjs, and both are tested against testdata/cases.json.
package fold
