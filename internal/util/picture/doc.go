// Package picture measures images, and makes their previews and thumbnails. It knows nothing of storage.
//
// # Guarantees
//
//   - Decoding an image takes bounded memory, which is computed from its headers first. It ends with its context.
//   - Sizes, previews and thumbnails follow the Exif orientation, as browsers do.
//   - A thumbnail has no metadata but the color profile.
//
// The caller limits how many images are decoded at once. A Cache is safe for concurrent use.
package picture
