package wire

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

var update = flag.Bool("update", false, "write the golden files")

var (
	convA = event.Direct("alice", "bob")
	convB = event.Conv{0xb0, 1, 2, 3, 4, 5, 0x46, 7, 0x88, 9, 10, 11, 12, 13, 14, 15}
	curA  = event.Cursor{{Origin: "eu-west.k3fa", Seq: 4}, {Origin: "us-east.k3f9ab", Seq: 17}}
)

func sampleEvent() *event.Event {
	return &event.Event{Conv: convA, Origin: "us-east.k1", Seq: 17, Stamp: event.Stamp{TS: 1_790_000_000_123, N: 2},
		From: "alice", Key: "3f0e6f4c-55a5-4a2e-9d6e-6ad1c3d1a9b0", Kind: event.KindMessage,
		Text: "Grüße, <b>\"Bob\"</b>\\\n\u2028\x01 \U0001F600"}
}

const digest = "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU"

// clientFrames holds every frame that clients send, in the order of its golden file.
func clientFrames() []ClientFrame {
	return []ClientFrame{
		&Hello{ID: 1, Token: "eyJ.x.y", Device: "laptop", Cursors: []ConvCursor{{convB, nil}, {convA, curA}}},
		&Hello{ID: 1, Token: "eyJ.x.y"},
		&Hello{ID: 1, Token: "eyJ.x.y", MergeMarks: true},
		&Hello{ID: 1, Token: "eyJ.x.y", NoRoomReceipts: true},
		&Hello{ID: 1, Token: "eyJ.x.y", Progress: true},
		&Hello{ID: 1, Token: "eyJ.x.y", RequestsOnly: true},
		&Hello{ID: 1, Token: "eyJ.x.y", Partial: true},
		&Send{ID: 2, Conv: convA, Key: "k1", Kind: event.KindMessage, Text: "hi\tthere"},
		&Send{ID: 3, Conv: convA, Key: "k~ 2", Kind: event.KindReaction, Text: "👍", Data: []byte{0, 1, 0xfb, 0xff}, Ref: event.ID{Origin: "eu-west.k3fa", Seq: 4}},
		&Send{ID: 3, Conv: convB, Key: "k", Kind: event.KindMessage, Text: "@bob", Mentions: []string{"bob", event.MentionRoom}},
		&Send{ID: 3, Conv: convB, Key: "k", Kind: event.KindMessage, Text: "yes", Ref: event.ID{Origin: "eu-west.k3fa", Seq: 4}, Thread: event.ID{Origin: "eu-west.k3fa", Seq: 2}},
		&History{ID: 4, Conv: convA, Limit: 50},
		&History{ID: 4, Conv: convA, Limit: 50, Current: true, RoomOnly: true, Around: sampleEvent().ID()},
		&History{ID: 4, Conv: convA, Limit: 50, Current: true, Since: sampleEvent().ID()},
		&History{ID: 4, Conv: convA, Limit: 50, Current: true, Reactions: sampleEvent().ID()},
		&History{ID: 4, Conv: convA, Limit: 50, Message: sampleEvent().ID()},
		&History{ID: 4, Conv: convA, After: curA, Onward: true, Limit: 200},
		&History{ID: 4, Conv: convA, Onward: true, Limit: 1},
		&History{ID: 4, Conv: convA, Limit: 50, Thread: event.ID{Origin: "us-east.k1", Seq: 17}},
		&History{ID: 4, Conv: convA,
			Before: event.ID{Origin: "us-east.k1", Seq: 17}, Limit: 50},
		&List{ID: 5, Limit: 50},
		&List{ID: 5, Limit: 50, Partial: true},
		&List{ID: 5, After: convB, Limit: 10},
		&Info{ID: 5, Conv: convB},
		&Create{ID: 6, Kind: event.ConvDM, Members: []string{"bob"}},
		&Create{ID: 6, Kind: event.ConvRoom, Name: "The \"Room\"", Members: []string{"bob", "carol@example.org"}, Key: "k 1"},
		&Create{ID: 6, Kind: event.ConvRoom, Name: "Legal", Members: []string{"bob"}, Zone: "eu"},
		&Members{ID: 7, Conv: convB, After: "bob", Limit: 200},
		&Add{ID: 8, Conv: convB, Users: []string{"dan"}},
		&Add{ID: 8, Conv: convB, Users: []string{"Dan Ölund"}, DisplayNames: true},
		&Create{ID: 6, Kind: event.ConvDM, Members: []string{"Dan Ölund"}, DisplayNames: true},
		&Remove{ID: 9, Conv: convB, Users: []string{"dan", "eve"}},
		&Remove{ID: 9, Conv: convB, Users: []string{"dan"}, KeepInvitations: true},
		&Rename{ID: 10, Conv: convB, Name: "Tea"},
		&Rename{ID: 10, Conv: convB},
		&Topic{ID: 10, Conv: convB, Topic: "Where we have tea"},
		&Create{ID: 10, Kind: event.ConvRoom, Name: "news", Public: true, Announcement: true},
		&Configure{ID: 10, Conv: convB, Public: new(true), Announcement: new(false), Archived: new(true)},
		&DeleteRoom{ID: 10, Conv: convB},
		&Report{ID: 10, Conv: convB, Ref: event.ID{Origin: "us-east.k1", Seq: 17}, Reason: event.ReasonSpam},
		&Report{ID: 10, Conv: convB, Ref: sampleEvent().ID(), Reason: event.ReasonSpam, Text: "Buy now"},
		&Create{ID: 10, Kind: event.ConvRoom, Name: "Board", Key: "k", Encrypted: true},
		&AddRecords{ID: 10, Records: []string{"eyJ.e30.c2ln"}, Replace: true},
		&AddRecords{ID: 10, Conv: convB, Records: []string{"eyJ.e30.c2ln", "eyJ.e30.-_"}},
		&GetRecords{ID: 10, Watch: true, Sets: []RecordQuery{
			{User: "bob", Digest: digest}, {Conv: convB, After: digest},
		}},
		&Ban{ID: 10, Conv: convB, User: "dan"},
		&Ban{ID: 10, Conv: convB, User: "dan", KeepInvitations: true},
		&Unban{ID: 10, Conv: convB, User: "dan"},
		&ListBans{ID: 10, Conv: convB, After: "bob", Limit: 50},
		&ListRooms{ID: 10, Query: "tea", After: "dGVh", Limit: 50},
		&ListActivity{ID: 10, Kind: ActivityMention, Unread: true, After: "dGVh", Limit: 50},
		&ListBlocks{ID: 10},
		&JoinRoom{ID: 10, Conv: convB},
		&Pin{ID: 10, Conv: convB, Ref: event.ID{Origin: "us-east.k1", Seq: 17}},
		&Unpin{ID: 10, Conv: convB, Ref: event.ID{Origin: "us-east.k1", Seq: 17}},
		&ListPins{ID: 10, Conv: convB, After: event.ID{Origin: "us-east.k1", Seq: 17}, Limit: 50},
		&Role{ID: 11, Conv: convB, Users: []string{"dan"}, Role: event.RoleOwner},
		&Block{ID: 12, Conv: convA},
		&Unblock{ID: 13, Conv: convA},
		&AddBot{ID: 14, Name: "alerts"},
		&AddBot{ID: 14, Name: "alerts", Convs: []event.Conv{convA, convB}, Access: AccessWrite},
		&AddBot{ID: 14, Name: "alerts", Convs: []event.Conv{convA}, Adopt: "bob:alerts"},
		&ListBots{ID: 15},
		&RemoveBot{ID: 16, Name: "alerts"},
		&RenewBot{ID: 16, Name: "alerts"},
		&RoomBots{ID: 16, Conv: convA, After: "bob:alerts"},
		&RevokeBot{ID: 16, Conv: convA, User: "bob:alerts"},
		&Send{ID: 17, Conv: convA, Key: "k1", Kind: event.KindMessage, Files: []string{"us-east.k3f9ab", "us-east.x"}},
		&Send{ID: 17, Conv: convA, Key: "k1", Kind: event.KindMessage, Text: "hi", Forward: Original{Conv: convB, Ref: event.ID{Origin: "us-east.k1", Seq: 17}}},
		&OpenFile{ID: 18, Conv: convA, File: "us-east.k3f9ab"},
		&SetProfile{ID: 17, Name: new("Ann Ö."), Picture: new("data:image/png;base64,AAAA")},
		&SetProfile{ID: 17, Picture: new("")},
		&SetProfile{ID: 17, Status: new("🌴 Away"), StatusUntil: 1790000000000, TimeZone: new("Europe/Berlin")},
		&SetProfile{ID: 17, Status: new(""), HidesTime: new(false)},
		&GetProfiles{ID: 18, Users: []string{"bob", "carol"}},
		&Find{ID: 19, Text: "ann", Limit: 10},
		&Find{ID: 19, Text: "ann", Limit: 10, Conv: convA},
		&Search{ID: 24, Query: `from:bob "tea time"`, Order: OrderNewest, Limit: 50},
		&Search{ID: 24, Query: "茶", Conv: convB, Order: OrderBest, After: "c2l4", Limit: 10},
		&Search{ID: 24, Query: "on:2026-12-24", Order: OrderNewest, Limit: 50, TimeZone: "Europe/Berlin"},
		&Invite{ID: 20, Conv: convB, Uses: 5, Expires: 1_790_000_000_000},
		&ListInvitations{ID: 21, Conv: convB},
		&Uninvite{ID: 22, Conv: convB, Token: "us-east~sAECAwQFRgeICQoLDA0ODw~S"},
		&Join{ID: 23, Invitation: "us-east~sAECAwQFRgeICQoLDA0ODw~S"},
		&Push{ID: 24, Subscription: PushSubscription{Endpoint: "https://push.example.net/x", P256DH: "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8", Auth: "BTBZMqHH6r4Tts7J_aSIgg"}},
		&Unpush{ID: 25, Endpoint: "https://push.example.net/x"},
		&Notify{ID: 26},
		&Notify{ID: 26, Conv: convB, Level: LevelMentions},
		&Notify{ID: 26, Conv: convB, Level: LevelDefault},
		&Notify{ID: 26, Level: LevelAll, Quiet: &QuietHours{From: "22:00", To: "07:00", Zone: "Europe/Berlin"}, Email: new("bob@example.net")},
		&Notify{ID: 26, Quiet: &QuietHours{}, Email: new("")},
		&Push{ID: 24, Secret: "0b8e34c1-6d0e-4b41-9f6a-2f5c1f7c9f3a", Subscription: PushSubscription{
			Endpoint: "https://push.example.net/x",
			P256DH:   "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8",
			Auth:     "BTBZMqHH6r4Tts7J_aSIgg",
		}},
		&Notify{ID: 26, EmailCode: "012345"},
		&Notify{ID: 26, Conv: convB, Favourite: new(true), MarkedUnread: new(false)},
		&Notify{ID: 26, Conv: convB, Ref: sampleEvent().ID(), Saved: new(true)},
		&Mark{Conv: convA, Upto: curA},
		&Mark{Conv: convA, Upto: curA, RoomOnly: true},
		&Send{ID: 2, Conv: convB, Key: "k", Kind: event.KindMessage, Ref: sampleEvent().ID(), InThread: true},
		&Send{ID: 2, Conv: convB, Key: "k", Kind: event.KindEdit, Ref: sampleEvent().ID(), Text: "hi", Keep: []string{"data"}},
		&UpdateThread{ID: 27, Conv: convB, Root: sampleEvent().ID()},
		&UpdateThread{ID: 27, Conv: convB, Root: sampleEvent().ID(), Follow: new(false), Upto: curA},
		&ListThreads{ID: 28, Unread: true, After: "next", Limit: 50},
		&Typing{Conv: convA},
		&Signal{ID: 70, Conv: convA, To: "K7Q2M5XW3BZD4HNA", Payload: `{"type":"ring"}`},
		&ReportCall{ID: 71, Conv: convA, Call: "c-1", State: CallEnded, Video: true, Seconds: 125},
		&ReportCall{ID: 71, Conv: convA, Call: "c-1", State: CallStarted, ReportsAnswer: true},
		&GetICE{ID: 72},
		&Hello{ID: 73, Token: "token", Calls: true},
		&Watch{ID: 10, Users: []string{"bob"}},
		&Unwatch{ID: 11, Users: []string{"bob"}},
		&Ping{ID: 12},
		&Ping{ID: MaxInt, RTT: map[string]float64{"us-east": 80.25, "ap-south": 0}, Away: true},
		&Ping{ID: 7, Waits: []Wait{{MS: 40_000, Node: "us-east-2"}, {MS: MinWaitMS}}},
		&Hello{ID: 1, Token: "eyJ.x.y", ListeningMS: 90_000},
		&ListPins{ID: 10, Conv: convB, Limit: 50, SkipUnavailable: true},
		&History{ID: 4, Conv: convB, Limit: 50, LocalOnly: true},
		&History{ID: 4, Conv: convB, Limit: 50, Current: true, Reactions: sampleEvent().ID(), TotalsOnly: true},
		&Hello{ID: 1, Token: "eyJ.x.y", HeartbeatMS: MinHeartbeatMS},
		&Ping{ID: 12, Away: true, HeartbeatMS: 60_000},
		&Sync{ID: 2},
		&Sync{
			ID:       2,
			Watch:    &Watch{ID: 3, Users: []string{"bob"}},
			Threads:  &ListThreads{ID: 4, Unread: true, Limit: 100},
			Activity: &ListActivity{ID: 5, Unread: true, Limit: 100},
			Notify:   &Notify{ID: 6},
			Pins:     &ListPins{ID: 7, Conv: convB, Limit: 50},
			Users:    &GetProfiles{ID: 8, Users: []string{"alice", "bob"}},
			Blocks:   &ListBlocks{ID: 9},
			Known:    []string{"Zm9vYmFyZm9vYmFy"},
		},
	}
}

// serverFrames holds every frame that servers send, in the order of its golden file.
func serverFrames() []ServerFrame {
	full := sampleEvent()
	full.Kind, full.Data, full.Ref = event.KindEdit, []byte("\x00data"), event.ID{Origin: "eu-west.k3fa", Seq: 4}
	dup := sampleEvent()
	dup.Kind, dup.Text, dup.Ref = event.KindDup, "", full.Ref
	inThread := sampleEvent()
	inThread.Seq, inThread.Ref, inThread.Thread = 19, event.ID{Origin: "us-east.k1", Seq: 18}, sampleEvent().ID()
	invitation := &Invitation{
		Re: 20, Token: "us-east~sAECAwQFRgeICQoLDA0ODw~S", URL: "https://us-east.example.net/#join=us-east~sAECAwQFRgeICQoLDA0ODw~S", Conv: convB, By: "alice",
		Uses: 5, Used: 1, Expires: 1_790_000_000_000,
	}
	dm := &Conversation{ID: convA, Kind: event.ConvDM, Members: []Member{{User: "alice", Home: "us-east"}, {User: "bob", Home: "eu-west"}},
		MemberCount: 2, Head: curA, Read: curA[:1], Last: sampleEvent(), Blocked: true}
	room := &Conversation{Re: 6, ID: convB, Kind: event.ConvRoom, Name: "The \"Room\"", MemberCount: 3}
	listed := &Conversation{ID: convB, Kind: event.ConvRoom, Name: "r", Topic: "Where we have tea", MemberCount: 3, Head: curA, Role: event.RoleOwner}
	expiring := &Conversation{ID: convB, Kind: event.ConvRoom, RetentionDays: 30, ExpiredBefore: 1_790_000_000_000}
	withFiles := sampleEvent()
	withFiles.Text, withFiles.Files = "", []event.File{
		{ID: "us-east.k3f9ab", Name: "Grüße \"1\".jpg", Type: "image/jpeg", Size: 81234, Width: 1280, Height: 720, Preview: []byte{0xff, 0xd8, 0xff}},
		{ID: "us-east.x", Name: "a.zip", Type: "application/zip", Size: 1},
	}
	forwarded := sampleEvent()
	forwarded.Forwarded, forwarded.Imported = "carol", true
	hidden := sampleEvent()
	hidden.Seq, hidden.Ref, hidden.InThread = 19, sampleEvent().ID(), true
	thread := &Thread{
		Conv: convA, Root: hidden.Ref, Replies: 120, Participants: []string{"alice", "bob"},
		First:     &Preview{ID: hidden.Ref, From: "alice", TS: 1_790_000_000_000},
		LastReply: &Preview{ID: hidden.ID(), From: "alice", TS: 1_790_000_000_123, Text: "hello"},
		Following: true, Read: curA, Unread: 100, Mentions: 1, More: true,
		UnreadInThread: 99, UnreadInRoom: 1, MentionsInThread: 1,
	}
	return []ServerFrame{
		&Welcome{Re: 1, User: "alice", Session: "s-1", Region: "us-east", Home: "eu-west", Node: "us-east-1", HeartbeatMS: 25000,
			Conversations: []*Conversation{dm, listed}, More: true,
			Limits: Limits{FrameBytes: FrameBytes, TextBytes: event.MaxText, DataBytes: event.MaxData, SendsPerSecond: 50, SendBurst: 200},
			Better: &Place{Name: "eu-west", URL: "https://eu-west.example.net"}},
		&Welcome{Re: 1, User: "alice", Session: "s-1", Region: "us-east", Home: "us-east", Node: "us-east-1", HeartbeatMS: 25000,
			Limits: Limits{FrameBytes: FrameBytes, TextBytes: event.MaxText, DataBytes: event.MaxData, SendsPerSecond: 50, SendBurst: 200, FileBytes: 100 << 20}, PushKey: "BP4z9KsN6nGRTbVYI"},
		&Welcome{Re: 1, User: "alice", Session: "s-1", Region: "eu-west", Home: "eu-west", Node: "eu-west-1", HeartbeatMS: 25000,
			Conversations: []*Conversation{{ID: convB, Kind: event.ConvRoom, Name: "Legal", Zone: "eu", MemberCount: 2}}, Zones: []string{"de", "eu"}},
		&Welcome{Re: 1, User: "alice", Region: "eu-west", Home: "eu-west", HeartbeatMS: 25000, Encryption: true},
		&Conversation{ID: event.EncryptedDirect("alice", "bob"), Kind: event.ConvRoom, Encrypted: true, Direct: true},
		&Conversation{ID: event.Group("alice", "bob", "carol"), Kind: event.ConvRoom, Group: true},
		&Records{Re: 10, Sets: []RecordSet{
			{User: "bob", Watched: true},
			{Conv: convB, Digest: digest, Records: []string{"eyJ.e30.c2ln"}, More: true, After: digest},
		}},
		&RecordsChanged{User: "bob"},
		&RecordsChanged{Conv: convB},
		&Conversations{Re: 5, Conversations: []*Conversation{listed}, More: true},
		dm,
		room,
		&Conversation{ID: convB, Kind: event.ConvRoom, Name: "r", MemberCount: 3, Head: curA, Unread: &Unread{Messages: 3}},
		&Conversation{ID: convB, Kind: event.ConvRoom, Name: "r", MemberCount: 3, Head: curA, Unread: &Unread{Messages: 150, Mentions: 2, More: true, Upto: curA[:1]}},
		&Bot{Re: 14, Name: "alerts", User: "alice:alerts", Token: "bot~us-east~alice:alerts~S", Convs: []event.Conv{convB}, Access: AccessWrite, Created: 1797707138269},
		&Bots{Re: 16, Bots: []*Bot{{Name: "ci", User: "bob:ci", Created: 1797707138269, IsShared: true}}, Next: "dan"},
		&Bots{Re: 15, Bots: []*Bot{{Name: "deploys", User: "alice:deploys", Created: 1797707138269}}},
		&Bots{Re: 15, Bots: []*Bot{{Name: "ci", User: "alice:ci", Created: 1797707138269, IsSuspended: true}}},
		&Profile{User: "bob", Name: "Bob", Picture: "/v1/pictures/bob/0a1b"},
		&Profiles{Re: 18, Users: []Profile{{User: "bob", Name: "Bob", Picture: "/v1/pictures/bob/0a1b"}, {User: "carol"}}},
		&Profile{User: "bob", Status: "🌴 Away", StatusUntil: 1790000000000, TimeZone: "Europe/Berlin"},
		&Profile{User: "bob", HidesTime: true},
		&Profiles{Re: 18, Users: []Profile{{User: "alice", HidesTime: true}}, CanSetStatus: true},
		&Profiles{Re: 19, Users: []Profile{{User: "alice"}}, Incomplete: true},
		&Profiles{
			Re: 19, Users: []Profile{{User: "bob"}}, Conv: convA,
			Members: []Member{{User: "bob", Home: "eu-west", Role: event.RoleMember}},
		},
		&Profiles{Re: 18, Users: []Profile{{User: "bob", Status: "Out", StatusUntil: 1790000000000, TimeZone: "UTC"}}},
		&Profile{User: "alice:alerts", IsBot: true, IsDeactivated: true},
		&Profiles{Re: 18, Users: []Profile{{User: "alice:alerts", IsBot: true, IsDeactivated: true}}},
		invitation,
		&Found{Re: 24, Results: []FoundMessage{{Event: sampleEvent(), Spans: []Span{{0, 5}, {11, 14}}}, {Event: sampleEvent()}}, After: "c2l4", More: true},
		&Found{Re: 24, Incomplete: true},
		&Blocks{Re: 24, Users: []string{"bob", "dan"}, Incomplete: true},
		&Activity{Re: 24, Next: "c2l4", Incomplete: true, Items: []ActivityItem{
			{Kind: ActivityReply, TS: 1797707138269, Event: sampleEvent(), Parent: sampleEvent(), Unread: 2},
			{Kind: ActivityMention, TS: 1797707138269, Event: sampleEvent()},
		}},
		&Invitations{Re: 21, Invitations: []*Invitation{{Token: "t", URL: "https://us-east.example.net/#join=t", Conv: convB, By: "alice", Uses: 1}}, Unreachable: []string{"eu-west"}},
		&Notifications{
			Re: 26, Level: LevelAll, Convs: []ConvLevel{{convA, LevelNone}, {convB, LevelMentions}}, Quiet: &QuietHours{From: "22:00", To: "07:00", Zone: "Europe/Berlin"},
			Email: new("bob@example.net"), EmailConfirmed: true,
		},
		&Notifications{Re: 26},
		&Notifications{Saved: []Bookmark{{convA, sampleEvent().ID()}}, UnreadFrom: []Bookmark{{convB, sampleEvent().ID()}}},
		&Notifications{Re: 26, Email: new("")},
		&Notifications{Favourites: []event.Conv{convA, convB}, MarkedUnread: []event.Conv{convB}, Changed: 1_790_000_000_000},
		&Conversation{ID: convB, Kind: event.ConvRoom, Name: "news", Public: true, Announcement: true, Archived: true},
		&Bans{Re: 10, Conv: convB, More: true, Bans: []BannedUser{{User: "dan", By: "alice", TS: 1_790_000_000_000}}},
		&Rooms{Re: 11, Rooms: []Room{{ID: convB, Name: "tea"}}, Incomplete: true},
		&Rooms{Re: 12, Rooms: []Room{{ID: convB, Name: "old", Archived: true}}},
		&Rooms{Re: 10, Next: "dGVh", Unreachable: []string{"eu-west"}, Rooms: []Room{
			{ID: convA, Name: "news", Topic: "Weekly", Zone: "eu", MemberCount: 3, Announcement: true, Joined: true},
			{ID: convB, Name: "tea", MemberCount: 1},
		}},
		&MembersReply{Re: 7, Conv: convB, Members: []Member{{User: "bob", Home: "eu-west", Role: "owner"}}, More: true},
		&MembersReply{Re: 7, Conv: convB, Members: []Member{{User: "bob", Home: "eu-west"}}, Marks: []MemberMark{
			{From: "bob", Upto: event.Cursor{{Origin: "eu-west.k3f9ab", Seq: 7}}},
		}},
		&Conversation{ID: convA, Kind: event.ConvRoom, LastMessage: sampleEvent()},
		&Event{Event: sampleEvent()},
		&Event{Event: full},
		&Event{Event: dup},
		&Event{Event: withFiles},
		&Event{Event: forwarded},
		&Event{Event: sampleEvent(), Effect: &Effect{}},
		&Event{Event: sampleEvent(), Effect: &Effect{MemberCount: 3, Joined: []Member{{User: "bob", Home: "eu-west", Role: "member"}}}},
		&Sent{Re: 2, Conv: convA, ID: event.ID{Origin: "us-east.k1", Seq: 17}, Stamp: event.Stamp{TS: 1_790_000_000_123, N: 65535}},
		&Sent{Re: 2, Conv: convA, ID: event.ID{Origin: "us-east.k1", Seq: 17}, Stamp: event.Stamp{TS: 1_790_000_000_123}, Dup: true},
		&Sent{Re: 2, Conv: convA, ID: event.ID{Origin: "us-east.k1", Seq: 17}, Stamp: event.Stamp{TS: 1_790_000_000_123, Epoch: 1}},
		&Event{Event: &event.Event{
			Conv: convA, Origin: "us-east.k1", Seq: 17, Stamp: event.Stamp{TS: 1_790_000_000_123, Epoch: 2}, From: "alice", Key: "k", Kind: event.KindMessage, Text: "hi",
		}},
		&Event{Event: &event.Event{
			Conv: convB, Origin: "us-east.k1", Seq: 18, Stamp: event.Stamp{TS: 1_790_000_000_124}, From: "alice", Key: "k", Kind: event.KindMessage, Text: "@bob",
			Mentions: []string{"bob"},
		}},
		&Page{Re: 4, Conv: convA, Events: []*event.Event{sampleEvent(), full}, More: true},
		&Page{Re: 4, Conv: convA},
		&Page{Re: 4, Conv: convA, Current: true, Newer: true, MoreReactions: []event.ID{sampleEvent().ID()}},
		&Page{Re: 4, Conv: convA, Current: true, ReactionTotals: []ReactionTotals{{
			Message: sampleEvent().ID(),
			Upto:    event.Cursor{{Origin: "us-east.k1", Seq: 200}},
			Counts:  []ReactionCount{{Text: "👍", Count: 90, Mine: []event.ID{{Origin: "us-east.k1", Seq: 18}}}, {Text: "👎", Count: 60}},
			More:    true,
		}, {Message: sampleEvent().ID(), Upto: event.Cursor{{Origin: "us-east.k1", Seq: 200}}}}},
		&Page{Re: 4, Conv: convA, Authors: []Author{{User: "bob", Name: "Bob", Picture: "/v1/pictures/bob/01"}, {User: "eva"}}},
		&Page{Re: 4, Conv: convA, Events: []*event.Event{sampleEvent(), inThread}, Replies: map[event.ID]int{sampleEvent().ID(): 2}},
		expiring,
		&Gap{Conv: convA, Head: curA},
		&Page{Re: 4, Conv: convA, Events: []*event.Event{hidden}, Threads: []*Thread{thread}},
		&Conversation{
			ID: convA, Kind: event.ConvRoom, Last: hidden, LastInRoom: sampleEvent(),
			Unread: &Unread{Messages: 4, Mentions: 2, InThreads: 3, MentionsInThreads: 1},
		},
		&Conversation{ID: convA, Kind: event.ConvRoom, Unread: &Unread{
			Messages: 200, More: true, MoreOnlyInThreads: true, Edited: &EditedMentions{Mentions: 2, MentionsInThreads: 1},
		}},
		&Conversation{ID: convA, Kind: event.ConvRoom, Unread: &Unread{Messages: 1, Mentions: 1, Edited: &EditedMentions{}}},
		&Conversation{ID: convA, Kind: event.ConvRoom, Unread: &Unread{Messages: 2, ReadAhead: []event.ID{hidden.Ref}}},
		&Thread{Re: 27, Conv: convA, Root: hidden.Ref},
		&Threads{Re: 28, Threads: []*Thread{thread}, Next: "next", Incomplete: true},
		&ThreadMark{Conv: convA, Root: hidden.Ref, Following: true, Read: curA},
		&MarkNotice{Conv: convA, From: "alice", Upto: curA},
		&MarkNotice{Conv: convA, From: "alice", Upto: curA, DMSettings: &DMSettings{Left: true}},
		&MarkNotice{Conv: convA, From: "alice", Upto: curA, DMSettings: &DMSettings{Blocked: true}},
		&MarkNotice{Conv: convA, From: "alice", Upto: curA, Others: []MemberMark{{From: "bob", Upto: curA[:1]}, {From: "carol", Upto: curA}}},
		&TypingNotice{Conv: convA, From: "bob"},
		&Welcome{
			Re: 73, User: "alice", Session: "s", Region: "a", Home: "a", Node: "a-1", HeartbeatMS: 30_000, Calls: true,
		},
		&SignalNotice{Conv: convA, From: "bob", Session: "P4RT6YV2CJ5LEW3S", To: "K7Q2M5XW3BZD4HNA", Payload: "accept"},
		&ICE{Re: 72, RelayOnly: true, Expires: 1_790_000_000_000, Servers: []ICEServer{
			{URLs: []string{"turn:us-east.example.net:3478"}, Username: "1790000000:alice", Credential: "secret"},
		}},
		&Presence{User: "bob", Status: Away, Since: 1_790_000_000_000},
		&Presence{User: "bob", Status: Offline, Since: 1_790_000_000_000, Unreachable: true},
		&Pong{Re: 12, Now: 1_790_000_000_000},
		&OK{Re: 8},
		&OK{Re: 8, Now: 1_790_000_000_000},
		&Error{Re: 2, Conv: convA, Code: CodeUnavailable, Message: "the log has no leader", RetryMS: 500},
		&Error{Code: CodeBadFrame, Message: "not JSON"},
		&Unknown{T: "poll", Re: 4},
		&Welcome{
			Re: 1, User: "alice", Session: "s", Region: "us-east", Home: "us-east", Node: "us-east-1",
			HeartbeatMS: 30_000, Incomplete: true, Now: 1_790_000_000_000,
		},
		&Conversations{Re: 5, Incomplete: true},
		&Outage{Convs: []event.Conv{convA, convB}},
		&Outage{},
		&Progress{},
		&Goaway{Reason: "draining", RetryMS: 1200, Regions: []Place{{Name: "eu-west", URL: "https://eu-west.example.net"}}},
		&Page{Re: 4, Conv: convA, More: true, OlderUnavailable: true, NewerUnavailable: true},
		&Page{Re: 4, Conv: convA, Skipped: []event.ID{sampleEvent().ID()}},
		&Gap{Conv: convA, Head: curA, Unavailable: true},
		&Error{Re: 2, Code: CodeUnavailable, Message: "try again", RetryMS: 500, Reason: ReasonHistory},
		&Thread{Re: 27, Conv: convA, Root: hidden.Ref, Replies: 1, Incomplete: true},
		&Welcome{Re: 1, User: "alice", Session: "s", Region: "us-east", Home: "us-east", Node: "n", HeartbeatMS: 1, NoBlocks: true},
		&Welcome{Re: 1, User: "alice", Session: "s", Region: "a", Home: "a", Node: "n", HeartbeatMS: 1, Sync: true, Heartbeats: true},
		&Heartbeat{Now: 1_790_000_000_000},
		&Unchanged{Re: 8, Digest: "Zm9vYmFyZm9vYmFy"},
		&Synced{Re: 2, Digests: []PartDigest{{Re: 8, Digest: "Zm9vYmFyZm9vYmFy"}}, Skipped: []string{"bob"}},
		&Conversation{Re: 3, ID: convA, Kind: event.ConvDM, MemberCount: 2, Head: curA, HiddenUpto: curA},
		&Error{
			Re: 2, Code: CodeForbidden, Message: "Rooms in the eu zone can't be stored in us-east.",
			TextID: "zone_excludes_region", TextArgs: NewTextArgs(map[string]string{"zone": "eu", "region": "us-east"}),
		},
	}
}

// golden compares messages with the lines of a file.
func golden(t *testing.T, name string, msgs [][]byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	got := append(bytes.Join(msgs, []byte("\n")), '\n')
	if *update {
		require.NoError(t, os.WriteFile(path, got, 0o600))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, strings.Split(string(want), "\n"), strings.Split(string(got), "\n"))
}

func TestClientFramesMatchGoldenFile(t *testing.T) {
	var msgs [][]byte
	for _, f := range clientFrames() {
		msg := AppendClient(nil, f)
		msgs = append(msgs, msg)
		require.True(t, json.Valid(msg))
		back, err := DecodeClient(msg)
		require.NoError(t, err)
		require.Equal(t, f, back)
	}
	golden(t, "client.jsonl", msgs)
}

func TestServerFramesMatchGoldenFile(t *testing.T) {
	var msgs [][]byte
	for _, f := range serverFrames() {
		msg := AppendServer(nil, f)
		msgs = append(msgs, msg)
		require.True(t, json.Valid(msg))
		back, err := DecodeServer(msg)
		require.NoError(t, err)
		require.Equal(t, f, back)
	}
	golden(t, "server.jsonl", msgs)
}
