package file

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

const (
	setID  uint32 = 0o6000 // setuid and setgid
	setGID uint32 = 0o2000
)

// symbolicMode is a mode such as u+x or u=rwX,go=. It changes a mode as GNU chmod does.
type symbolicMode struct {
	text  string
	steps []modeStep
}

// modeStep is one operation of a symbolic mode, such as +rw.
type modeStep struct {
	classes  uint32 // mask of the named classes (u, g, o); if 0, the umask applies
	operator byte
	letters  string
}

var (
	modeClause = model.Pattern(`^([ugoa]*)((?:[-+=](?:[ugo]|[rwxXst]+)|=)+)$`)
	modeAction = model.Pattern(`[-+=][^-+=]*`)
	// modeListing matches ls output such as -rwxr-xr-x, which chmod would read as three removals.
	modeListing = model.Pattern(`^-?([r-][w-][xsStT-]){3}$`)

	symbolicModes sync.Map // cache of valid modes: string -> *symbolicMode
)

// decodeAnyMode decodes an octal or symbolic `mode`. At most one result is non-nil.
func decodeAnyMode(b *model.Body) (*uint32, *symbolicMode) {
	text := b.Text("mode")
	if !strings.ContainsAny(text, "+-=") || modeListing().MatchString(text) {
		return decodeMode(b), nil
	}
	if known, ok := symbolicModes.Load(text); ok {
		return nil, known.(*symbolicMode)
	}
	m := parseSymbolic(text)
	switch {
	case m == nil:
		b.Refuse("mode", fmt.Sprintf("%q is not a mode", text), `write it as for chmod, such as u+x or "u=rwX,g=rX,o=", or in octal, such as "0644"`)
	case !m.converges():
		b.Refuse("mode", fmt.Sprintf("%q would change a mode again in the next run", text), "put X, and a copy such as g=u, after the clauses that change the bits which they read")
	default:
		symbolicModes.Store(text, m)
		return nil, m
	}
	return nil, nil
}

// parseSymbolic parses a symbolic mode. It returns nil if text is invalid.
func parseSymbolic(text string) *symbolicMode {
	m := &symbolicMode{text: text}
	for clause := range strings.SplitSeq(text, ",") {
		parts := modeClause().FindStringSubmatch(clause)
		if parts == nil {
			return nil
		}
		var classes uint32
		for _, class := range parts[1] {
			classes |= map[rune]uint32{'u': 0o4700, 'g': 0o2070, 'o': 0o1007, 'a': 0o7777}[class]
		}
		for _, action := range modeAction().FindAllString(parts[2], -1) {
			m.steps = append(m.steps, modeStep{classes, action[0], action[1:]})
		}
	}
	return m
}

// converges reports whether m is idempotent. It only tests the nine permission bits, because no step reads setuid, setgid
// or sticky.
func (m *symbolicMode) converges() bool {
	for mode := range uint32(0o1000) {
		for _, kind := range []disk.Kind{disk.Regular, disk.Directory} {
			if once := m.apply(mode, kind); m.apply(once, kind) != once {
				return false
			}
		}
	}
	return true
}

// apply returns the result of applying m to mode.
func (m *symbolicMode) apply(mode uint32, kind disk.Kind) uint32 {
	for _, s := range m.steps {
		bits, cleared := s.selectBits(mode, kind)&s.classes, s.classes
		if s.classes == 0 {
			bits, cleared = s.selectBits(mode, kind)&^umask(), 0o7777
		}
		if kind == disk.Directory { // a directory loses setuid and setgid only through -s
			cleared &^= setID
		}
		switch s.operator {
		case '+':
			mode |= bits
		case '-':
			mode &^= bits
		default:
			mode = mode&^cleared | bits
		}
	}
	return mode
}

// selectBits returns the bits that the step's letters select, for user, group and others alike.
func (s modeStep) selectBits(mode uint32, kind disk.Kind) (bits uint32) {
	for _, letter := range s.letters {
		switch letter {
		case 'r', 'w', 'x':
			bits |= 0o111 << strings.IndexRune("xwr", letter)
		case 'X':
			if kind == disk.Directory || mode&0o111 != 0 {
				bits |= 0o111
			}
		case 's':
			bits |= setID
		case 't':
			bits |= 0o1000
		default:
			bits |= (mode >> (3 * strings.IndexRune("ogu", letter)) & 7) * 0o111
		}
	}
	return bits
}

// firstMode returns the mode that a new file or directory gets if `mode` is unset.
func (f *file) firstMode(c *comparison) uint32 {
	mode := c.bits
	switch {
	case c.defaultMode != nil:
		return *c.defaultMode
	case mode == 0 && c.kind == disk.Directory:
		mode = 0o777
	case mode == 0:
		mode = 0o666
	}
	for dir := filepath.Dir(c.path); c.kind == disk.Directory; dir = filepath.Dir(dir) {
		if above, err := f.w.Disk.Look(f.w.Disk.Real(dir)); err != nil || above.Kind != disk.Missing {
			return mode&^umask() | above.Mode&setGID // a directory inherits setgid from its parent
		}
	}
	return mode &^ umask()
}

// enterable adds the execute bit wherever mode has the read bit, for directories that get an octal mode recursively.
func enterable(mode uint32) uint32 { return mode | mode&0o444>>2 }
