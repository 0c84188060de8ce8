package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/coded/codedpb"
)

// A command that the version of its entry cannot hold is refused with the code Unsupported. Released binaries don't use
// that code for such a command, yet they also compute stored outcomes and answer other nodes. So on disk and on the
// wire, the refusal keeps the form that those binaries give it. EncodeRefusal and DecodeRefusal convert between them.

// unknownCommand is the message of the BadRequest with which release 824251b0 refuses a command that it does not know.
const unknownCommand = "empty or unknown command"

const notFinalized = "not supported until the region's upgrade is finalized"

// unsupportedCommand returns the refusal for a command that the log does not know yet.
func unsupportedCommand() *coded.Error { return coded.Errorf(coded.Unsupported, notFinalized) }

// EncodeRefusal returns the code and the message with which a refusal is stored, or sent to another node.
func EncodeRefusal(r *coded.Error) (code coded.Code, message string) {
	if r.Code == coded.Unsupported && r.Message == notFinalized {
		return coded.BadRequest, unknownCommand
	}
	return r.Code, r.Message
}

// DecodeRefusal returns a refusal that was stored, or that another node has sent. That node may run a released binary.
func DecodeRefusal(code coded.Code, message string, detail *codedpb.Detail) *coded.Error {
	switch {
	case code == coded.BadRequest && message == unknownCommand,
		code == coded.BadRequest && message == "an empty draft", // 4fd94ec
		code == coded.Conflict && message == "the region cannot store revocations until its upgrade is finalized: "+
			"see parley admin finalize-upgrade": // 824251b0, in a log of version 2
		return unsupportedCommand()
	}
	return coded.Decode(code, message, detail)
}
