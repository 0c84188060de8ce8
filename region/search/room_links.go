package search

import (
	"regexp"
	"strings"
)

// roomLink matches a link to a room, which clients show as #name.
var roomLink = regexp.MustCompile(`\[#(?:[^\]\\\n]|\\.)+\]\(https?://[^\s()]+#conv=[0-9a-f-]{36}\)`)

// withoutRoomAddresses returns a text with spaces in place of the addresses of its room links, which readers don't see.
// All other bytes keep their positions.
func withoutRoomAddresses(text string) string {
	if !strings.Contains(text, "#conv=") {
		return text
	}
	return roomLink.ReplaceAllStringFunc(text, func(link string) string {
		address := strings.LastIndexByte(link, '(')
		return link[:address] + strings.Repeat(" ", len(link)-address)
	})
}
