package main

import (
	"cmp"
	"slices"
	"strings"
)

// typeScriptTypes has the TypeScript type for each simple type of JSON Schema.
var typeScriptTypes = map[string]string{
	"string": "string", "integer": "number", "number": "number", "boolean": "boolean",
}

// typeScript returns the declarations of all frames for the JavaScript client. They are aliases, because an interface
// isn't assignable to the client's type for any frame.
func (p *protocol) typeScript() []byte {
	var w printer
	w.linef("// %s", notice)

	for _, m := range p.all(client, server, object, item) {
		w.linef("")
		w.docComment("", m.Summary)
		w.linef("export type %s = {", m.typeScriptName())
		if m.isFrame() {
			w.linef("  t: '%s';", m.Name)
		}
		for _, f := range m.onWire(nil) {
			if m.kind == client && f.Name == "id" {
				continue // the client sets it
			}

			optional := ""
			if !f.Required || (m.fromClient && f.Lenient) {
				optional = "?"
			}
			fieldType := p.typeScriptType(f)
			if fieldType == "boolean" && !f.Required && !m.fromClient && f.Go != "*bool" {
				fieldType = "true" // the server omits false
			}
			w.docComment("  ", cmp.Or(f.Description, f.shape.Description))
			w.linef("  %s%s: %s;", f.Name, optional, fieldType)
		}
		w.linef("};")
	}

	w.linef("\n/** The request and the response of each frame that has one, by `t`. */\nexport interface Exchanges {")
	for _, m := range p.all(client) {
		if len(m.Reply) == 0 {
			continue
		}
		var replies []string
		for _, name := range m.Reply {
			replies = append(replies, p.message(string(server)+"."+name).typeScriptName())
		}
		w.linef("  %s: { request: %s; response: %s };", m.Name, m.typeScriptName(), strings.Join(replies, " | "))
	}
	w.linef("}")

	w.frameMap("Notices", "The frames from a client that have no response",
		slices.DeleteFunc(p.all(client), func(m *message) bool { return len(m.Reply) > 0 }))
	w.frameMap("Pushed", "The frames that the server sends without a request",
		slices.DeleteFunc(p.all(server), func(m *message) bool { return !m.Pushed }))
	return w.Bytes()
}

// frameMap prints an interface that has the type of each frame under its name.
func (w *printer) frameMap(name, summary string, frames []*message) {
	w.linef("\n/** %s, by `t`. */\nexport interface %s {", summary, name)
	for _, m := range frames {
		w.linef("  %s: %s;", m.Name, m.typeScriptName())
	}
	w.linef("}")
}

// docComment prints text as a JSDoc comment. It prints nothing for "".
func (w *printer) docComment(indent, text string) {
	if text != "" {
		w.linef("%s/** %s */", indent, strings.ReplaceAll(text, "*/", `*\/`))
	}
}

func (m *message) typeScriptName() string {
	return goName(m.Name) + map[kind]string{client: "Request", server: "Frame"}[m.kind]
}

// typeScriptType returns the type of a field, of an array's items, or of an object's values.
func (p *protocol) typeScriptType(f *field) string {
	if named := p.namedType(f.Type); named != nil {
		return p.typeScriptType(named)
	}

	switch {
	case f.Enum != nil:
		return "'" + strings.Join(f.Enum, "' | '") + "'"
	case f.Items != nil:
		return "Array<" + p.typeScriptType(f.Items) + ">"
	case f.Values != nil:
		return "Record<string, " + p.typeScriptType(f.Values) + ">"
	case p.message(f.Type) != nil && p.message(f.Type).kind == client: // the client doesn't set the id of a part
		return p.message(f.Type).typeScriptName() + " & { id: number }"
	case p.message(f.Type) != nil:
		return p.message(f.Type).typeScriptName()
	}
	return cmp.Or(typeScriptTypes[f.Type], "unknown")
}
