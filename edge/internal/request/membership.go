package request

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// A read takes several steps, in the commit log, in caches, in the database and in other regions. Its user can be
// removed between any two of them, and the later steps then find what was written after the removal. Only a check after
// the last step rules that out.

// maxListAttempts is how many times a list is read while its user keeps leaving the conversations in it.
const maxListAttempts = 3

// respond calls the handler of a frame that names the conversation conv, or none. It returns the response to a read
// only if the user is still in the conversations that the response is about.
func (r *frameType) respond(
	ctx context.Context, s *Session, f wire.ClientFrame, conv event.Conv,
) (wire.ServerFrame, error) {
	switch {
	case !r.checksMembership:
		return r.handle(ctx, s, f)
	case conv.IsZero():
		return r.readList(ctx, s, f)
	}

	response, err := r.handle(ctx, s, f)
	if err != nil && !isNotFound(err) { // that a message or a file doesn't exist is also for members only
		return nil, err
	}
	if err := s.confirmMember(ctx, conv); err != nil {
		return nil, err
	}
	return response, err
}

// readList calls the handler of a read that can cover any conversations. If the user has left one of those in the
// response, it reads again, because only the handler can fill the page and say where the next one begins.
func (r *frameType) readList(ctx context.Context, s *Session, f wire.ClientFrame) (wire.ServerFrame, error) {
	for range maxListAttempts {
		response, err := r.handle(ctx, s, f)
		if err != nil {
			return nil, err
		}

		err = s.confirmMember(ctx, appendConvs(nil, reflect.ValueOf(response))...)
		if err == nil {
			return response, nil
		}
		if !isNotFound(err) {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: the user's conversations keep changing", shard.ErrUnavailable)
}

// confirmMember asks the commit log whether the user is in the conversations now.
func (s *Session) confirmMember(ctx context.Context, convs ...event.Conv) error {
	return shard.Set(s.Region.Shards()).CheckMember(ctx, s.User, convs...)
}

// appendConvs adds each conversation that occurs anywhere in v, once. It uses reflection, so that it covers new frames
// and fields.
func appendConvs(convs []event.Conv, v reflect.Value) []event.Conv {
	switch v.Kind() {
	case reflect.Array:
		conv, isConv := reflect.TypeAssert[event.Conv](v)
		if isConv && !conv.IsZero() && !slices.Contains(convs, conv) {
			convs = append(convs, conv)
		}
	case reflect.Pointer, reflect.Interface:
		convs = appendConvs(convs, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanInterface() {
				convs = appendConvs(convs, field)
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			break
		}
		for i := range v.Len() {
			convs = appendConvs(convs, v.Index(i))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			convs = appendConvs(appendConvs(convs, key), value)
		}
	default:
	}
	return convs
}

func isNotFound(err error) bool {
	refused, ok := errors.AsType[*coded.Error](err)
	return ok && refused.Code == coded.NotFound
}
