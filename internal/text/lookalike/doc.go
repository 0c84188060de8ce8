// Package lookalike finds names that mislead a reader: invisible ones, and those that look like another name, by the
// confusable skeletons of Unicode Technical Standard #39.
//
// Its results depend on Unicode's tables, which differ between binaries. So they must not be stored, and no command of
// the state machine may use them.
package lookalike
