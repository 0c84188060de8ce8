// Command framegen generates everything that spells out the fields of a frame, from the declarations in
// edge/wire/frames. The README in that directory describes their format. `make proto` runs it in the repository's root.
//
// It writes:
//
//   - edge/wire/frames.gen.go: the structs, their JSON codecs and the tables of frame types
//   - edge/wire/wirepb/wire.proto
//   - edge/client/js/frames.d.ts: the types of the JavaScript client
//   - docs/asyncapi.yaml
//   - the marked regions of docs/openapi.yaml
//
// With -check it changes nothing, and fails if one of them is stale.
//
// It does not import package wire, so it also runs while that package doesn't compile.
package main
