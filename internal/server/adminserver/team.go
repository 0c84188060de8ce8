package adminserver

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/internal/util/picture"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

var setTeamRoute = route{"/team/set", fullAccess, noTarget, jsonHandler((*Backend).setTeam)}

// setTeamRequest changes the team's name and logo. A missing field keeps its value, and an empty one removes it.
type setTeamRequest struct {
	Name *string `json:"name"`
	Logo *string `json:"logo"` // a data URL
}

// pictureData matches the content of a picture in a request.
var pictureData = regexp.MustCompile(`;base64,[A-Za-z0-9+/=]+`)

// withoutLogo returns a request as the audit log has it: with a hash in place of a logo's content.
func withoutLogo(path string, request []byte) []byte {
	if path != setTeamRoute.path {
		return request
	}
	return pictureData.ReplaceAllFunc(request, func(data []byte) []byte {
		return fmt.Appendf(nil, ";sha256,%.8x", sha256.Sum256(data))
	})
}

func (b *Backend) setTeam(ctx context.Context, req setTeamRequest) (none struct{}, err error) {
	x := &logpb.Profile{KeepsName: req.Name == nil, KeepsPicture: req.Logo == nil}
	if req.Name == nil && req.Logo == nil {
		return none, errors.New("name: missing: want a name, a logo or both")
	}

	if req.Name != nil {
		x.Name = strings.TrimSpace(*req.Name)
		if len(x.GetName()) > event.MaxDisplayName || strings.ContainsFunc(x.GetName(), accounts.IsInvisible) {
			return none, fmt.Errorf("name: want up to %d bytes, without control characters", event.MaxDisplayName)
		}
		if lookalike.IsInvisible(x.GetName()) {
			return none, fmt.Errorf("name: %+q is invisible: want a letter, a digit or a symbol", x.GetName())
		}
	}

	if req.Logo != nil {
		if len(*req.Logo) > event.MaxPicture {
			return none, fmt.Errorf("logo of %d bytes: want up to %d", len(*req.Logo), event.MaxPicture)
		}
		if x.PictureType, x.Picture, err = picture.DecodeProfile(*req.Logo); err != nil {
			return none, fmt.Errorf("logo: %w", err)
		}
	}

	return none, b.Region.Directory.SetTeam(ctx, x)
}
