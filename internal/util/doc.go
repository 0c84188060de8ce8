// Package util has no code. Its packages are general helpers.
//
// # Packages
//
//	admission            bounds the sign-ins and reads in progress
//	atomicfile           replaces files atomically and durably
//	clock                copes with jumps of the wall clock
//	clock/clocktest      runs tests in virtual time
//	coded                the error with which the server refuses a request
//	coded/codedpb        its form between nodes
//	condition            what needs an operator's attention
//	cpu                  measures the load on the processors
//	fanout               asks several regions, shards or nodes in parallel
//	knob                 lets the simulation lower internal limits
//	progress             timeouts that restart while a transfer advances
//	retry                backoff
//	share                divides a node's resources fairly among users
//	picture              image dimensions and thumbnails, within a budget for decoding
//	picture/picturetest  builds images for tests
//	s3                   the client for S3-compatible stores
//	s3/s3test            an S3-compatible store for tests
//	webhook              signs requests to other systems
package util
