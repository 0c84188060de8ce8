package sloreport

import (
	_ "embed"
	"io"
	"strings"
	"sync"
	"text/template"
)

//go:embed page/summary.md.tmpl
var summaryText string

var summaryTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("summary").Funcs(templateFuncs).Parse(summaryText))
})

// Markdown writes a summary in GitHub's dialect of Markdown, for a pull request or a chat.
func (r *Report) Markdown(out io.Writer) error {
	return summaryTemplate().Execute(out, page{Report: r})
}

// marks are the characters with a meaning in Markdown, its tables or HTML.
var marks = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "~", `\~`,
	"#", `\#`,
	"<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "&#64;", "\n", " ", "\r", " ")

// escapeMarkdown escapes text that may contain markup.
func escapeMarkdown(text string) string { return marks.Replace(text) }
