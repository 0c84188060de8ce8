package client

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

var (
	// mention is an @ and a name, but not within a word or an e-mail address.
	mention = regexp.MustCompile(`(?:^|[^A-Za-z0-9._:@-])@([A-Za-z0-9._:@-]{1,64})`)
	// link is a link of Markdown, or the address of a web page.
	link = regexp.MustCompile(`(?i)\[[^\[\]]*\]\(https?://[^\s)]+\)|\bhttps?://[^\s<>"“”„«»]+`)
	// emphasis is text between underscores, which would otherwise count as parts of a name.
	emphasis = regexp.MustCompile(`\b_+([^_\s](?:.*?[^_\s])??)_+\b`)
	// fence begins or ends a block of code, also in a quote or a list.
	fence = regexp.MustCompile("^(?:[ >]|[-*+] |\\d+[.)] )*(?:(`{3,})[^`]*$|(~{3,}))")
	// backticks begin or end code within a paragraph.
	backticks = regexp.MustCompile("`+")
)

// Mentions returns the value of wire.Send.Mentions for the text of a message or an edit, by the rules of the web client: @name
// mentions a user and @room all members, except in code and links. Punctuation after a name is no part of it. Only the first
// event.MaxMentions count.
//
// @here and @channel mean @room. The names need not be those of members: the server corrects their case, and ignores
// others. A server or log of an earlier version ignores the field.
func Mentions(text string) (users []string) {
	if !strings.Contains(text, "@") {
		return nil
	}
	for paragraph := range strings.SplitSeq(withoutCodeBlocks(text), "\n\n") {
		paragraph = link.ReplaceAllString(withoutCodeSpans(paragraph), " ")
		for _, found := range mention.FindAllStringSubmatch(emphasis.ReplaceAllString(paragraph, " $1 "), -1) {
			user := strings.TrimRight(found[1], ".:@-")
			if slices.Contains([]string{"room", "here", "channel"}, strings.ToLower(user)) {
				user = event.MentionRoom
			}
			if user != "" && len(users) < event.MaxMentions && !slices.Contains(users, user) {
				users = append(users, user)
			}
		}
	}
	return users
}

// withoutCodeBlocks replaces the lines of fenced code with empty ones.
func withoutCodeBlocks(text string) string {
	lines, opening := strings.Split(text, "\n"), ""
	for i, line := range lines {
		mark := ""
		if found := fence.FindStringSubmatch(line); found != nil {
			mark = found[1] + found[2]
		}
		switch {
		case opening == "" && mark == "":
			continue
		case opening == "":
			opening = mark
		case strings.HasPrefix(mark, opening):
			opening = ""
		}
		lines[i] = ""
	}
	return strings.Join(lines, "\n")
}

// withoutCodeSpans replaces the text between two equal runs of backticks with a space.
func withoutCodeSpans(text string) string {
	var out strings.Builder
	runs, from := backticks.FindAllStringIndex(text, -1), 0
	for len(runs) > 0 {
		opening := runs[0]
		runs = runs[1:]
		if i := slices.IndexFunc(runs, func(run []int) bool { return run[1]-run[0] == opening[1]-opening[0] }); i >= 0 {
			out.WriteString(text[from:opening[0]] + " ")
			from, runs = runs[i][1], runs[i+1:]
		}
	}
	return out.String() + text[from:]
}
