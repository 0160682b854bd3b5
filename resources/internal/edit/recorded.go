package edit

import (
	"strings"
	"sync"

	"github.com/settle-cm/settle/resources/internal/textedit"
)

// digests finds the lines of one file by the digests in their records. Without it, each removal
// would compute the digest of every line.
type digests struct {
	mu    sync.Mutex
	text  string             // whose lines were added last
	known map[[2]string]bool // sections and lines
	lines map[string]string  // by digest
}

// findRecorded returns the line of a text that the proofs of a record are for. It returns "" when they
// are for several lines, and false when they are for no line.
func (e *Editor) findRecorded(path, text string, proofs []string) (line string, ok bool) {
	stored, _ := e.digests.LoadOrStore(path, &digests{known: map[[2]string]bool{}, lines: map[string]string{}})
	d := stored.(*digests)
	d.mu.Lock()
	defer d.mu.Unlock()
	line, count := d.lookUp(proofs)
	if count < len(proofs) && text != d.text {
		d.add(text, e.env.Sum)
		line, count = d.lookUp(proofs)
	}
	return line, count > 0
}

// lookUp returns how many proofs are for a known line, and the line if they agree.
func (d *digests) lookUp(proofs []string) (line string, count int) {
	for _, proof := range proofs {
		_, sum, _ := strings.Cut(proof, ":")
		found, ok := d.lines[sum]
		if !ok {
			continue
		}
		if count++; count > 1 && found != line {
			found = ""
		}
		line = found
	}
	return line, count
}

func (d *digests) add(text string, sum func(...string) string) {
	d.text = text
	for line, sections := range textedit.Locate(text) {
		for _, section := range append(sections, "") {
			if key := [2]string{section, line}; !d.known[key] {
				d.known[key], d.lines[sum(section, line)] = true, line
			}
		}
	}
}
