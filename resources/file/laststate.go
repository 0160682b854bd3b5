package file

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// noSum takes the place of a sum in the text of a LastState that has none.
const noSum = "-"

// secretMark ends the LastState of a file that holds a secret. A later run may not know the
// value any more, and must not show the lines that it removes.
const secretMark = " secret"

// inheritedMark is a secretMark that comes from a path above or below. It hides removed lines too, but the file may never have
// had a secret, so it does not prevent a backup.
const inheritedMark = " inherited" + secretMark

func heldSecret(lastState string) bool { return strings.HasSuffix(lastState, secretMark) }

// heldSecretAt reports whether the last apply left a secret at path. The mark is in the resource's last state, or in the
// path's ownership record, whichever resource wrote the file: kit.Env.ProveFile ends a fingerprint with the same mark.
func heldSecretAt(ask *model.Ask, path string) bool {
	return heldSecret(ask.Last.State) || ask.Proof != nil && heldSecret(ask.Proof(model.PathObject(path)))
}

// declaresSecret reports whether the manifest puts a secret into the file.
func (f *file) declaresSecret() bool {
	return f.sensitive || f.content != nil && f.w.Redact.Redact(*f.content) != *f.content
}

// lastState is the state of a path after settle last applied its resource.
type lastState struct {
	kind        disk.Kind
	mode        uint32
	uid, gid    uint32
	summed, sum string // which content the sum is of, and the sum; "" for no sum
}

// errDiffers reports that a path differs right after Run changed it: another
// program changes it too, or its file system cannot keep the declared state.
var errDiffers = errors.New("it differs")

// lastStateText returns the LastState of the resource as one short text: the sum
// of its path, its kind, mode, owner and group, and the sum of its declared
// content. It returns "" when the path is not as declared, so that a later run
// never takes the work of another program for settle's own. For a tree, it compares the
// copy with the entries in copied.
func (f *file) lastStateText(ctx context.Context, copied *copiedTree) string {
	key := f.w.Key(true)
	if key == nil {
		return ""
	}
	sumDeclared, visit := f.sumDeclared, f.visit
	if f.recurse {
		sumDeclared, visit = copied.sum, copied.visit
	}
	// sum first: a source that changes from now on makes a difference below
	summed, sum, err := sumDeclared(key)
	if err != nil {
		return ""
	}
	var s lastState
	err = visit(nil, func(p desired) error {
		if sum == "" {
			p.content, p.source = nil, ""
		}
		c, err := f.compare(ctx, p)
		switch {
		case err != nil:
			return err
		case c.differs():
			return errDiffers
		case p.path == f.path:
			s = lastState{kind: c.have.Kind, mode: c.have.Mode, uid: c.have.UID, gid: c.have.GID}
		}
		return nil
	})
	if err != nil {
		return ""
	}
	if isLarge := summed != "" && sum == ""; isLarge {
		summed, sum = sumStamp, f.stampFile(key, f.path)
	}
	if sum == "" {
		summed, sum = noSum, noSum
	}
	return fmt.Sprintf("%s %d %o %d %d %s %s", f.sumPath(key), s.kind, s.mode, s.uid, s.gid, summed, sum)
}

// parseLastState reads a text of lastStateText. It returns nil for an empty
// text, for the text of another path, and when the key is gone.
func (f *file) parseLastState(key []byte, text string) *lastState {
	path, rest, _ := strings.Cut(text, " ")
	if key == nil || path != f.sumPath(key) {
		return nil
	}
	var s lastState
	if _, err := fmt.Sscanf(rest, "%d %o %d %d %s %s", &s.kind, &s.mode, &s.uid, &s.gid, &s.summed, &s.sum); err != nil {
		return nil
	}
	if s.sum == noSum {
		s.summed, s.sum = "", ""
	}
	return &s
}
