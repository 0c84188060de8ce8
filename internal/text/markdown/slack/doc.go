// Package slack converts the payloads of Slack's incoming webhooks to messages, and the messages of its exports.
//
// Everything that a reader should see becomes Markdown in the message's text, so that every client, search,
// notifications and exports have it. The message's data only adds a layout: which lines are an attachment's title,
// fields, buttons or footer, and the attachment's color. docs/integrate/bots.md describes it.
//
// # Guarantees
//
//   - Text that Slack would not treat as markup is shown unchanged.
//   - A payload is refused only if it isn't JSON, has no content, or has content of the wrong type. The error names the
//     field. A malformed color, URL or other decoration is ignored, and text that is too long is truncated.
//   - The result depends only on the payload, so a retry with the same idempotency key is the same message.
//   - Time and memory are linear in the size of the payload, and no URL in it is fetched.
//
// The messages of an export are never refused or truncated: see Workspace.Convert.
//
// The package has no state and no locks.
package slack
