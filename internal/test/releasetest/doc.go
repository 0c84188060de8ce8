// Package releasetest lists the releases whose data Parley opens. Only the last of them can also run beside today's
// binary. The table is releases.txt, which the Makefile reads too. A row adds a release to `make check-upgrade`,
// requires its stored data in processtest, and freezes its migrations.
package releasetest
