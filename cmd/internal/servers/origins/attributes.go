package origins

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/replace"
)

const attributesName = ".gitattributes"

// attributesHead starts a new .gitattributes. merge=union avoids a conflict when two branches each add a type.
const attributesHead = `# settle adds a line for each copied type. Without it, git on Windows would give the type's scripts CRLF.
/.gitattributes merge=union
`

// writeAttributes adds a .gitattributes line for each copied type that has none. Existing lines are kept.
func (p *Project) writeAttributes(changes []Change) error {
	text, err := bounded.ReadFile(p.locate(attributesName), bounded.Text)
	if errors.Is(err, fs.ErrNotExist) {
		text = []byte(attributesHead)
	} else if err != nil {
		return fmt.Errorf("read %s: %w", attributesName, model.WithoutPath(err))
	}
	var lines string
	for _, c := range changes {
		pattern := "/" + c.name + "/**"
		if c.outcome == kept || c.outcome == skipped || slices.Contains(strings.Fields(string(text)), pattern) {
			continue
		}
		if c.offer.files.hasCRLF() { // preserve the source's CRLF line endings
			lines += pattern + " -text\n"
		} else {
			lines += pattern + " text=auto eol=lf\n"
		}
	}
	if lines == "" {
		return nil
	}
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n')
	}
	return replace.File(p.locate(attributesName), append(text, lines...), plainMode)
}

func (f folder) hasCRLF() bool {
	return slices.ContainsFunc(f.listPaths(), func(name string) bool { return f[name].hasCRLF() })
}
