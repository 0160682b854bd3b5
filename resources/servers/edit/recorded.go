package edit

import (
	"strings"
	"sync"

	"github.com/settle-cm/settle/resources/servers/textedit"
)

// digests indexes a file's lines by the digest used in ownership records, so that pruning does not rehash every line for
// each removal.
type digests struct {
	mu    sync.Mutex
	text  string             // the most recently indexed file content
	known map[[2]string]bool // indexed (section, line) pairs
	lines map[string]string  // digest to line
}

// findRecorded returns the line of text that matches an ownership record's fingerprints (proofs). line is "" if several
// different lines match, and ok is false if none does.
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

// lookUp counts the fingerprints that match an indexed line, and returns that line if they all match the same line.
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
