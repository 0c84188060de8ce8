package shard

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/coded/codedpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Errors that nodes send each other. ToStatus and FromStatus convert them to gRPC codes and back:
//
//	ErrUnavailable                         ABORTED, also UNAVAILABLE, CANCELED and DEADLINE_EXCEEDED when received
//	ErrCompacted                           OUT_OF_RANGE
//	ErrUnsupported                         UNIMPLEMENTED, which gRPC itself returns for unknown methods
//	*coded.Error, code not_found           NOT_FOUND, with its detail
//	*coded.Error, any other code           INVALID_ARGUMENT, with its detail
//
// Any other error keeps only its text.
var (
	// ErrCompacted means that rows which a reader needs were removed from the log.
	ErrCompacted = state.ErrCompacted
	// ErrUnavailable means that a node or region that is needed for the answer cannot be reached now.
	ErrUnavailable = commitlog.ErrUnavailable
	// ErrUnsupported means that the node that received a request predates it.
	ErrUnsupported = errors.New("the other node runs an older version that does not support this request")
)

// ToStatus converts an error to a gRPC status for another node.
func ToStatus(err error) error {
	if err == nil {
		return nil
	}

	var refusal *coded.Error
	switch {
	case errors.As(err, &refusal):
		return statusOf(refusal)
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	case errors.Is(err, ErrCompacted):
		return status.Error(codes.OutOfRange, err.Error())
	case errors.Is(err, ErrUnsupported):
		return status.Error(codes.Unimplemented, err.Error())
	case errors.Is(err, ErrUnavailable):
		return status.Error(codes.Aborted, err.Error())
	}

	if s, ok := status.FromError(err); ok {
		return s.Err()
	}
	return status.Error(codes.Internal, err.Error())
}

// FromStatus converts the error of a gRPC call to the errors above. source is the region or node that was called, or
// "". It is part of the text, except in refusals, which are for users. Other errors, such as io.EOF, stay as they are.
func FromStatus(err error, source string) error {
	s, ok := status.FromError(err)
	if !ok || err == nil {
		return err
	}

	if source != "" {
		source += ": "
	}
	switch s.Code() {
	case codes.Aborted, codes.Unavailable, codes.Canceled, codes.DeadlineExceeded:
		return fmt.Errorf("%w: %s%s", ErrUnavailable, source, s.Message())
	case codes.OutOfRange:
		return fmt.Errorf("%s%w", source, ErrCompacted)
	case codes.Unimplemented:
		return fmt.Errorf("%s%w", source, ErrUnsupported)
	case codes.NotFound:
		return refusalIn(s, coded.NotFound)
	case codes.InvalidArgument:
		return refusalIn(s, coded.BadRequest)
	default:
		return errors.New(source + s.Message())
	}
}

// statusOf returns the status for a refusal.
func statusOf(refusal *coded.Error) error {
	code, message := state.EncodeRefusal(refusal)
	s := status.New(codes.InvalidArgument, message)
	if code == coded.NotFound {
		s = status.New(codes.NotFound, message)
	}

	detailed, err := s.WithDetails(refusal.Detail())
	if err != nil { // an argument isn't valid UTF-8
		return s.Err()
	}
	return detailed.Err()
}

// refusalIn undoes statusOf. The code applies if the status has no detail.
func refusalIn(s *status.Status, code coded.Code) *coded.Error {
	var detail *codedpb.Detail
	for _, d := range s.Details() {
		if found, ok := d.(*codedpb.Detail); ok {
			detail = found
		}
	}
	return state.DecodeRefusal(code, s.Message(), detail)
}
