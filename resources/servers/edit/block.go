package edit

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/textedit"
)

var blockProperties = []model.Property{
	pathProperty,
	{Name: "content", Kind: model.Text, Purpose: model.ForContent, Meaning: "the lines between the markers; they get the line endings of the file", Example: `"10.0.0.5 db\n10.0.0.6 cache\n"`},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Example: "absent",
		Meaning: "absent removes the block with its markers",
	},
	{
		Name: "comment", Kind: model.Line, Default: `"#"`, Example: `";"`,
		Meaning: "what the marker lines start with",
		More:    "The markers are \"# BEGIN settle: NAME\" and \"# END settle: NAME\", with the name of the resource. The comments <!-- and /* are closed at the end of the line. After a rename, give the old name as alias.",
	},
	{
		Name: "marker", Kind: model.Line, Example: `"# {mark} ANSIBLE MANAGED BLOCK"`,
		Meaning: "instead of comment: the whole marker line, with {mark} for BEGIN and END",
		More:    "It takes over a block of Ansible's blockinfile. As there, an empty content removes the block, and a line resource sees the lines of the block.",
	},
}

// BlockType returns the block type.
func (e *Editor) BlockType() model.Type {
	return model.Type{
		Name:       "block",
		Meaning:    "several lines of a file between two markers; its other bytes stay as they are",
		More:       "Any number of lines and blocks may edit one file. A marker without its partner is a failure that changes nothing. So is a block that appears twice.\n\nA plan shows one diff for each edit, starting from the result of the previous edit. The diff omits the surrounding lines if the file is not world-readable, or if an edit of it is sensitive or has a secret. In a file that is not world-readable, removed and rewritten lines show as ***.",
		Example:    `- backends: {path: /etc/hosts, content: "10.0.0.5 db\n10.0.0.6 cache\n"}`,
		Properties: slices.Concat(blockProperties, sharedProperties("block")),
		Decode:     e.decodeBlock,
		Remove:     func(left model.Leftover) model.Spec { return e.remove("block", left) },
		Usage:      model.Usage{AutoPrune: true, Access: findBlockAccess},
	}
}

func (e *Editor) decodeBlock(b *model.Body) model.Spec {
	p, place := e.decode(b)
	block := &textedit.Block{
		Place: place, Name: strings.TrimSpace(b.Name), Alias: strings.TrimSpace(b.Text("alias")),
		Comment: cmp.Or(b.Text("comment"), "#"), Content: b.Text("content"), Absent: b.Text("ensure") == "absent",
	}
	if b.Has("marker") {
		decodeMarker(b, block)
	}
	switch {
	case !block.Absent && !b.Has("content"):
		b.Refuse("content", "the content is not given", "set content to the lines of the block")
	case textedit.HasMarker(block.Content):
		b.Refuse("content", "a line looks like the marker of a block", "leave it out: settle writes the markers")
	case strings.Contains(block.Content, "\x00"):
		b.Refuse("content", "a zero byte in the text", "a block is for text files")
	case strings.Contains(block.Comment, "{mark}") || textedit.HasMarker(block.Comment+" "):
		b.Refuse("comment", "comment is only the start of a marker", `write the sign that starts a comment, such as "#"`)
	}
	p.apply, p.text = block.Apply, block.Text()
	if p.marker = block.Marker; p.marker != "" {
		return p.claim(b, "marked "+p.marker)
	}
	if block.Alias != "" && path.IsAbs(p.path) {
		p.former = model.Piece("block " + block.Alias)
		b.Owns("alias", model.PathObject(p.path), p.former)
	}
	return p.claim(b, "block "+block.Name)
}

func decodeMarker(b *model.Body, block *textedit.Block) {
	block.Marker = b.Text("marker")
	block.Absent = block.Absent || b.Has("content") && block.Content == ""
	switch {
	case !strings.Contains(block.Marker, textedit.Mark):
		b.Refuse("marker", "the marker has no {mark}, so its two lines would be the same", `write it as "# {mark} NAME"`)
	case b.Has("comment") && !b.Values["comment"].Default:
		b.Refuse("comment", "comment is given beside marker", "drop one of them")
	}
}

// findBlockAccess implements model.Usage.Access. A block in pg_hba.conf admits clients to PostgreSQL. A `line` there does
// not count, because it usually edits one of the package's own entries.
func findBlockAccess(left model.Leftover) model.AccessRule {
	if path.Base(left.Name) == "pg_hba.conf" {
		return model.AccessRule{Ends: model.EndsByRemoval}
	}
	return model.FindPathAccess(left)
}
