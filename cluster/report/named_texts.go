package report

import "github.com/parley-chat/parley/cluster/report/internal/reportpb"

func encodeTexts(texts map[string]string) (all []*reportpb.NamedText) {
	for name, text := range texts {
		all = append(all, &reportpb.NamedText{Name: name, Text: text})
	}
	return all
}

// decodeTexts returns nil if there are none.
func decodeTexts(all []*reportpb.NamedText) map[string]string {
	if len(all) == 0 {
		return nil
	}

	texts := make(map[string]string, len(all))
	for _, x := range all {
		texts[x.GetName()] = x.GetText()
	}
	return texts
}
