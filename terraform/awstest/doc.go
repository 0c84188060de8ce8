// Package awstest applies the AWS modules with OpenTofu, the real AWS provider and the real AWS CLI against the moto
// emulator. It has only the tests of make check-aws, which run in namespaces that have nothing but loopback.
//
// The emulator runs no instances and enforces no permissions, so stand-ins answer for ssh, curl and systemctl.
package awstest
