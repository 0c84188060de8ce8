package wire

// The values of ActivityItem.Kind.
const (
	ActivityMention  = "mention"
	ActivityReply    = "reply"
	ActivityReaction = "reaction"
)

// maxActivityAfter is the maximum size of ListActivity.After, in bytes.
const maxActivityAfter = 128

// FitActivity returns as many of the first items as fit into PageBytes, but at least one of a non-empty list.
func FitActivity(items []ActivityItem) []ActivityItem {
	size := pageFrame + maxActivityAfter
	var one []byte
	for i, item := range items {
		one = appendActivityItem(one[:0], item)
		size += len(one) + 1
		if size > PageBytes && i > 0 {
			return items[:i]
		}
	}
	return items
}
