// Package webhook signs requests to other systems, as https://www.standardwebhooks.com describes it.
package webhook
