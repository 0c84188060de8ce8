// Package simulation runs the whole service through random histories, and checks what Parley promises.
//
// Draw turns a seed into a Scenario: regions, users, requests and faults. Run plays it on real nodes (see worldtest),
// repairs the faults, and returns each Violation of a Promise. Shrink reduces a failing scenario to the steps that
// matter. docs/internals/testing.md says how to run it, and how to read a scenario.
//
// # Add a request
//
//  1. Add a verb to the table of its feature. Before it sends the request, it declares what that means: which facts it
//     sets, and which rights it requires.
//  2. If it changes something that no witness looks at yet, add that to observe.go.
//  3. Use it in testdata/every_request.txt.
//
// # What a run knows
//
// The checks use only what users and operators can see, and which regions could reach each other at each step
// (history.go). They know nothing of stamps or merge rules, and claim nothing where two outcomes would both be right
// (authority.go). A run reaches into the nodes in four places: it asks which replicas they have before it destroys a
// disk, it searches the disks outside a zone, it ends interrupted moves without waiting for a day, and it changes
// auth.accounts.registration_only without a configuration file.
//
// Go's scheduler isn't deterministic, so two runs of a scenario can differ in their timing, and rarely in their result.
package simulation
