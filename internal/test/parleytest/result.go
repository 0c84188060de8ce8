package parleytest

// Result is what a run of the program has returned and printed.
type Result struct {
	Code        int
	Out, Errors string
}

// Failure returns the error output of a command that has failed, or "".
func (r Result) Failure() string {
	if r.Code == 0 {
		return ""
	}
	return r.Errors
}
