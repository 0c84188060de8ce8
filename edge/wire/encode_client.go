package wire

import (
	"maps"
	"slices"
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// AppendClient appends the message of a client's frame.
func AppendClient(dst []byte, f ClientFrame) []byte { return f.appendTo(dst) }

func (f *Hello) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeHello)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "token", f.Token)
	dst = optStrField(dst, "device", f.Device)
	if len(f.Cursors) > 0 {
		dst = append(appendName(dst, "cursors"), '{')
		for i := range f.Cursors {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendConv(dst, f.Cursors[i].Conv), ':')
			dst = appendCursor(dst, f.Cursors[i].Cursor)
		}
		dst = append(dst, '}')
	}
	dst = optBoolField(dst, "merge_marks", f.MergeMarks)
	dst = optBoolField(dst, "requests_only", f.RequestsOnly)
	return append(dst, '}')
}

func (f *Send) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSend)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "key", f.Key)
	if f.Kind != event.KindMessage {
		dst = optStrField(dst, "kind", f.Kind)
	}
	dst = appendContent(dst, f.Text, f.Data, f.Ref, f.Thread, f.Mentions)
	if len(f.Files) > 0 {
		dst = listField(dst, "files", f.Files, func(dst []byte, id string) []byte {
			return append(appendString(append(dst, `{"id":`...), id), '}')
		})
	}
	if !f.Forward.Ref.IsZero() {
		dst = appendConv(append(appendName(dst, "forward"), `{"conv":`...), f.Forward.Conv)
		dst = append(idField(dst, "ref", f.Forward.Ref), '}')
	}
	return append(dst, '}')
}

func (f *OpenFile) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeFile)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "file", f.File)
	return append(dst, '}')
}

func (f *History) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeHistory)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	if !f.Before.IsZero() {
		dst = idField(dst, "before", f.Before)
	}
	if f.Onward {
		dst = cursorField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	if !f.Thread.IsZero() {
		dst = idField(dst, "thread", f.Thread)
	}
	return append(dst, '}')
}

func (f *List) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeList)
	dst = intField(dst, "id", f.ID)
	if !f.After.IsZero() {
		dst = convField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *Info) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeInfo)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	return append(dst, '}')
}

func (f *Create) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeCreate)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "kind", f.Kind)
	dst = optStrField(dst, "name", f.Name)
	dst = listField(dst, "members", f.Members, appendString)
	dst = optStrField(dst, "key", f.Key)
	dst = optStrField(dst, "zone", f.Zone)
	return append(dst, '}')
}

func (f *Members) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMembers)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *Add) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeAdd)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *Remove) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRemove)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *Rename) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRename)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "name", f.Name)
	return append(dst, '}')
}

func (f *Topic) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeTopic)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "topic", f.Topic)
	return append(dst, '}')
}

func (f *Pin) appendTo(dst []byte) []byte { return appendPin(dst, TypePin, f.ID, f.Conv, f.Ref) }

func (f *Unpin) appendTo(dst []byte) []byte { return appendPin(dst, TypeUnpin, f.ID, f.Conv, f.Ref) }

func appendPin(dst []byte, t string, id uint64, conv event.Conv, ref event.ID) []byte {
	return append(idField(convField(intField(beginFrame(dst, t), "id", id), "conv", conv), "ref", ref), '}')
}

func (f *ListPins) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePins)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	if !f.After.IsZero() {
		dst = idField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *Role) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRole)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	dst = strField(dst, "role", f.Role)
	return append(dst, '}')
}

func (f *Block) appendTo(dst []byte) []byte {
	return append(convField(intField(beginFrame(dst, TypeBlock), "id", f.ID), "conv", f.Conv), '}')
}

func (f *Unblock) appendTo(dst []byte) []byte {
	return append(convField(intField(beginFrame(dst, TypeUnblock), "id", f.ID), "conv", f.Conv), '}')
}

func (f *Mark) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMark)
	dst = convField(dst, "conv", f.Conv)
	dst = cursorField(dst, "upto", f.Upto)
	return append(dst, '}')
}

func (f *Typing) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeTyping)
	dst = convField(dst, "conv", f.Conv)
	return append(dst, '}')
}

func (f *Watch) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeWatch)
	dst = intField(dst, "id", f.ID)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *Unwatch) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeUnwatch)
	dst = intField(dst, "id", f.ID)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *Ping) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePing)
	dst = intField(dst, "id", f.ID)
	if len(f.RTT) > 0 {
		dst = append(appendName(dst, "rtt"), '{')
		for i, region := range slices.Sorted(maps.Keys(f.RTT)) {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendString(dst, region), ':')
			dst = strconv.AppendFloat(dst, f.RTT[region], 'f', -1, 64)
		}
		dst = append(dst, '}')
	}
	dst = optBoolField(dst, "away", f.Away)
	return append(dst, '}')
}

func (f *AddBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeAddBot)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "name", f.Name)
	if len(f.Convs) > 0 {
		dst = listField(dst, "convs", f.Convs, appendConv)
	}
	dst = optStrField(dst, "access", f.Access)
	dst = optStrField(dst, "adopt", f.Adopt)
	return append(dst, '}')
}

func (f *ListBots) appendTo(dst []byte) []byte {
	return append(intField(beginFrame(dst, TypeListBots), "id", f.ID), '}')
}

func (f *RemoveBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRemoveBot)
	dst = intField(dst, "id", f.ID)
	return append(strField(dst, "name", f.Name), '}')
}
