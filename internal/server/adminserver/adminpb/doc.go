// Package adminpb is generated from admin.proto.
package adminpb
