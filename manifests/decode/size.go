package decode

import (
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// size measures resources after defaults, aliases and for_each have multiplied their
// properties. The size of the file does not bound it: a default of a thousand items
// costs a thousand items for each line that names a resource.
type size struct {
	text  int // bytes
	items int // of lists and maps, without references
	links int // references
	words int // of commands, estimated by the blanks between them
	paths int // that resources read or write
}

// admit adds a resource to the size of the manifest. It reports a problem and returns
// false when the manifest exceeds a limit with it.
func (d *decoder) admit(v *schema.Vocabulary, body *model.Body, uses []model.ValueUse) bool {
	for name, value := range body.Values {
		d.size.add(v.ByName[name].Kind, &value)
	}
	d.size.paths = len(d.out.Claims) + len(d.out.Reads) + len(d.out.Makes) + len(d.out.Trees)
	limit, suggestion := d.size.findExcess()
	if limit != "" {
		d.refuse(entry.Subject{ID: body.Ref.String()}, body.Pos, uses, "the resources have more than "+limit+" together, by defaults, aliases and for_each", suggestion)
	}
	return limit == ""
}

func (s *size) add(kind model.Kind, v *model.Value) {
	s.text += len(v.Text)
	if kind == model.CommandLine || kind == model.CommandLines {
		s.words += strings.Count(v.Text, " ") + strings.Count(v.Text, "\t")
	}
	if kind == model.Refs {
		s.links += len(v.Items)
	} else {
		s.items += len(v.Items) + len(v.Pairs)
	}
	for i := range v.Items {
		s.add(kind, &v.Items[i])
	}
	for i := range v.Pairs {
		s.text += len(v.Pairs[i].Key)
		s.add(kind, &v.Pairs[i].Value)
	}
}

// findExcess names the first limit that the size exceeds, "" for none.
func (s *size) findExcess() (limit, suggestion string) {
	const split = "split it into several manifests"
	switch {
	case s.text > entry.MaxText:
		return "128 MiB of text", "put long texts into files"
	case s.words > entry.MaxWords:
		return "8,000,000 words in commands", "put long commands into scripts"
	case s.items > entry.MaxItems:
		return "1,500,000 items of lists and maps", split
	case s.links > entry.MaxLinks:
		return "2,000,000 references", split
	case s.paths > entry.MaxPaths:
		return "1,000,000 paths", split
	}
	return "", ""
}

func (s *size) isExcessive() bool {
	limit, _ := s.findExcess()
	return limit != ""
}
