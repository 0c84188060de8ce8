// Package worldtest runs several regions inside one test. They run the same nodes as parley serve, with all their
// background work. Users reach them with the Go client, and operators with the client of the admin API.
//
// The network is in memory, so Run can use virtual time: a test that waits a minute for a failover takes a fraction of
// a second. The clock stands still while a node waits for a real server, such as PostgreSQL. A test in which that
// server hangs calls New, and runs in real time.
//
//	worldtest.Run(t, worldtest.Config{}, func(t *testing.T, w *worldtest.World) {
//		ann, ben := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben")
//		room := ann.CreateRoom("tea", ben)
//		w.Isolate("aa")
//		ann.Say(room, "hello")
//		w.Heal()
//		ben.WaitFor(room, "hello")
//	})
//
// # Waiting
//
// Wait for the effect that the next step needs, not for a sign that usually comes with it. Poll backs off to a second,
// so it tends to return long after its check has begun to pass, and hides the difference. With WORLD_EAGER=1, it checks
// every few milliseconds instead. make check-eager runs all scenarios that way.
//
// # Left to others
//
// Node.Crash ends a node's connections without notice, but then closes its files in order. Kills, full disks and
// released binaries need real processes.
//
// # Ownership
//
// A World owns its nodes, its clients and a temporary directory, until the test ends. Its methods fail the test instead
// of returning errors, so only the test's goroutine may call them. The locks in this package are leaves.
package worldtest
