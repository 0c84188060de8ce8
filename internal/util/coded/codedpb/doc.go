// Package codedpb has the protobuf message of a coded.Error.
package codedpb
