// Linecheck checks that each line of Go does one thing, and fits on a screen. `make lint` runs it with the files to
// check as arguments. It skips generated files, and reports:
//
//   - A side effect in the header of an if or a switch. Declarations are fine, and so are assignments whose err or ok
//     the condition tests.
//   - A condition that mixes && and || without parentheses.
//   - A line of more than 120 columns, where a tab counts as four. Text that can't be wrapped doesn't count: the lines
//     of a multiline string, struct tags, and directives such as nolint.
package main
