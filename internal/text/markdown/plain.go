package markdown

import "strings"

// Plain returns a message without its delimiters and escapes. A link becomes its text. Quotes and items keep their
// markers, and struck text its tildes. author is the user who wrote it: for a forwarded message, the original one.
func Plain(text, author string) string { return write(parse(text, author), false) }

// Readable is Plain with the URL of each link after its text.
func Readable(text, author string) string { return write(parse(text, author), true) }

// Prose returns the pieces of a person's message that are neither code nor links, split at each delimiter.
func Prose(text string) []string { return appendProse(nil, parse(text, "")) }

func appendProse(pieces []string, nodes []node) []string {
	for _, n := range nodes {
		switch n.tag {
		case "":
			pieces = append(pieces, n.text)
		case "code", "pre", "a":
		default:
			pieces = appendProse(pieces, n.nodes)
		}
	}
	return pieces
}

// write returns nodes as text, with each block on its own lines.
func write(nodes []node, hasURLs bool) string {
	var out strings.Builder
	for i, n := range nodes {
		text := n.text + write(n.nodes, hasURLs)
		switch n.tag {
		case "a":
			if isBlank(text) {
				text = n.attr
			} else if hasURLs && text != n.attr {
				text += " (" + n.attr + ")"
			}
		case "s":
			text = "~" + text + "~" // otherwise the sentence could mean the opposite
		case "pre":
			if n.attr != "" {
				text = n.attr + "\n" + text
			}
		case "blockquote":
			text = "> " + strings.ReplaceAll(text, "\n", "\n> ")
		case "li":
			text = n.attr + " " + strings.ReplaceAll(text, "\n", "\n  ")
		}

		if i > 0 {
			out.WriteString(separator(nodes[i-1].tag, n.tag))
		}
		out.WriteString(text)
	}

	return out.String()
}

// separator returns what stands between two elements.
func separator(previous, next string) string {
	switch next {
	case "p", "pre", "blockquote", "ul", "ol", "li":
		if previous == "p" && next == "p" {
			return "\n\n"
		}
		return "\n"
	}
	return ""
}
