package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/rooms"
	"github.com/parley-chat/parley/region/shard"
)

var (
	describeTargetStep   = newStep("import-target", reads, (*Importer).describeTarget)
	findConversationStep = newStep("import-find-conversation", reads, (*Importer).findConversation)
	writeHistoryStep     = newStep("import-history", writes, (*Importer).writeHistory)
	uploadStep           = newStep("import-file", writes, (*Importer).uploadPiece)

	conversationHereCall = regioncall.DeclareJSON("imported-conversation", (*Importer).conversationHere, regionsTimeout)
)

// Target describes the service that takes an import.
type Target struct {
	Region          string            `json:"region"` // of the node
	Regions         []string          `json:"regions"`
	HasAccounts     bool              `json:"has_accounts"`
	HasSingleSignOn bool              `json:"has_single_sign_on"`
	HasGroups       bool              `json:"has_groups"` // always true; 1.3.0 needs it
	SendsMail       bool              `json:"sends_mail"`
	MaxFileBytes    int64             `json:"max_file_bytes"` // 0 without file storage
	RetentionDays   uint32            `json:"retention_days"` // 0 for forever
	PublicRooms     map[string]string `json:"public_rooms"`   // their names, by ID
	DefaultRooms    []string          `json:"default_rooms"`  // their IDs
	PageURL         string            `json:"page_url"`       // of the web client, or ""
}

// Target describes the service.
func (s *Session) Target(ctx context.Context) (Target, error) {
	return take(ctx, s, describeTargetStep, "", struct{}{})
}

func (im *Importer) describeTarget(ctx context.Context, _ struct{}) (Target, error) {
	days, err := im.RetentionDays(ctx)
	public, listErr := im.Region.Rooms.ListAll(ctx, rooms.Query{Scope: logpb.RoomsQuery_PUBLIC})

	t := Target{
		Region:          im.RegionName,
		Regions:         im.AllRegions(),
		HasAccounts:     im.SignIn.HasAccounts(),
		HasSingleSignOn: im.SignIn.IssuerURL() != "",
		HasGroups:       true,
		SendsMail:       im.SignIn.SendsMail(),
		MaxFileBytes:    im.Files.MaxBytes(),
		RetentionDays:   days,
		PublicRooms:     make(map[string]string),
		PageURL:         im.SignIn.PageURL(),
	}

	for _, room := range public.Rooms {
		if room.GetSettings().IsArchived() { // its name is free
			continue
		}
		t.PublicRooms[shard.ToConv(room.GetConv()).String()] = room.GetName()
		if room.GetSettings().IsDefault() {
			t.DefaultRooms = append(t.DefaultRooms, shard.ToConv(room.GetConv()).String())
		}
	}

	return t, cmp.Or(err, listErr)
}

// Conversation says how far a conversation was imported. It is the zero value if no region has it.
type Conversation struct {
	Exists     bool   `json:"exists,omitempty"`
	IsDeleted  bool   `json:"deleted,omitempty"`
	IsInUse    bool   `json:"in_use,omitempty"`    // it takes no more history
	LastKey    string `json:"last_key,omitempty"`  // of its imported messages
	FirstKey   string `json:"first_key,omitempty"` // likewise
	IsPublic   bool   `json:"public,omitempty"`    // in all regions
	IsArchived bool   `json:"archived,omitempty"`
	Region     string `json:"region,omitempty"` // where the import continues
}

// FindConversation asks all regions for a conversation.
func (s *Session) FindConversation(ctx context.Context, conv event.Conv) (Conversation, error) {
	return take(ctx, s, findConversationStep, "", conv.String())
}

func (im *Importer) findConversation(ctx context.Context, conv string) (found Conversation, _ error) {
	var latest replicaProgress
	for _, a := range conversationHereCall.Everywhere(ctx, im, conv) {
		if a.Err != nil {
			return found, fmt.Errorf("%s: %w", a.From, a.Err)
		}
		if x := a.Value; x.Exists {
			found.IsPublic = x.IsPublic && (found.IsPublic || !found.Exists)
			found.Exists, found.LastKey = true, max(found.LastKey, x.LastKey)
			found.FirstKey = cmp.Or(found.FirstKey, x.FirstKey)
			found.IsDeleted, found.IsInUse = found.IsDeleted || x.IsDeleted, found.IsInUse || x.IsInUse
			if x.Region != "" && x.Stamp.Compare(latest.Stamp) > 0 {
				latest = x
			}
		}
	}

	found.IsArchived = latest.IsArchived
	found.Region, found.IsInUse = latest.Region, found.IsInUse || (found.Exists && latest.Region == "")
	return found, nil
}

// replicaProgress describes one region's copy of a conversation. Region is set if a member is at home there.
type replicaProgress struct {
	Conversation

	Stamp event.Stamp `json:"stamp"` // the latest
}

func (im *Importer) conversationHere(ctx context.Context, id string) (x replicaProgress, _ error) {
	conv, err := event.ParseConv(id)
	if err != nil {
		return x, err
	}

	c, err := im.Region.ShardOf(conv).ConversationSnapshot(ctx, conv)
	if err != nil || c == nil {
		return x, err
	}

	x.Exists, x.IsInUse, x.LastKey = true, !state.CanImport(c), c.GetImported().GetKey()
	x.IsDeleted, x.Stamp = c.GetSettings().IsDeleted() || c.GetSettings().IsHidden(), logpb.ToStamp(c.GetTs(), c.GetN())
	x.FirstKey = c.GetImported().GetFirstKey()
	x.IsPublic, x.IsArchived = c.GetSettings().IsPublic(), c.GetSettings().IsArchived()
	for _, m := range c.GetMemberships() {
		if !m.GetLeft() && m.GetMember().GetHome() == im.RegionName {
			x.Region = im.RegionName
		}
	}

	return x, nil
}

// Write writes a part of a conversation in a region.
func (s *Session) Write(ctx context.Context, region string, x *logpb.Import) error {
	encoded, err := x.MarshalVT()
	if err == nil {
		_, err = take(ctx, s, writeHistoryStep, region, encoded)
	}
	return err
}

func (im *Importer) writeHistory(ctx context.Context, encoded []byte) (none struct{}, _ error) {
	x := &logpb.Import{}
	if err := x.UnmarshalVT(encoded); err != nil {
		return none, err
	}
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return none, err
	}
	result, err := im.Region.ShardOf(conv).Execute(ctx, &logpb.Command{ImportHistory: x})
	if r := result.Refusal; r != nil && r.Code == coded.BacklogFull {
		err = coded.Errorf(coded.Unavailable, "%s", r.Message)
	}
	return none, err
}

// filePiece is a part of a file. The first one has no ID yet.
type filePiece struct {
	Region string     `json:"region"`
	User   string     `json:"user"`
	File   event.File `json:"file"`
	Offset int64      `json:"offset"`
	Data   []byte     `json:"data"`
}

// Upload stores a user's file in a region. If the region refuses it, the error has the code wire.CodeForbidden.
func (s *Session) Upload(
	ctx context.Context, region, user string, file event.File, content io.Reader,
) (event.File, error) {
	data := make([]byte, min(file.Size, files.PieceBytes))
	for offset, size := int64(0), file.Size; offset < size; offset += int64(len(data)) {
		data = data[:min(size-offset, files.PieceBytes)]
		_, err := io.ReadFull(content, data)
		if err == nil {
			file, err = take(ctx, s, uploadStep, "", filePiece{region, user, file, offset, data})
		}
		if err != nil {
			return event.File{}, err
		}
	}
	return file, nil
}

func (im *Importer) uploadPiece(ctx context.Context, p filePiece) (event.File, error) {
	if im.Files == nil {
		return p.File, coded.Errorf(coded.Forbidden, "File storage is off.")
	}

	uploads, u, err := im.Files.UploadsTo(p.Region), files.Upload{File: p.File}, hosting.CheckUser(p.User)
	if err == nil && p.File.ID == "" {
		u, err = uploads.Create(ctx, p.User, p.File)
	}
	if err == nil {
		err = uploads.Append(ctx, p.User, u.File.ID, p.Offset, p.Data)
	}

	isLast := p.Offset+int64(len(p.Data)) == p.File.Size
	if isLast && (err == nil || errors.Is(err, files.ErrNotFound)) { // an earlier attempt may have finished it
		u, err = uploads.Finish(ctx, p.User, u.File.ID)
	}
	if errors.Is(err, files.ErrRefused) {
		err = coded.Errorf(coded.Forbidden, "%v", err)
	}
	return u.File, err
}
