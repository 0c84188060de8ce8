// Package quickstart creates the Kubernetes Secrets for a region that the Helm chart installs with quickstart: true.
//
// # Guarantees
//
//   - An existing Secret is never changed. The package only gets and creates Secrets, and needs no other rights.
//   - A run that was interrupted can be repeated, and regions that are installed at once get the same shared Secret.
//   - The certificate authority's key stays out of the region's Secret, which the pods mount.
package quickstart
