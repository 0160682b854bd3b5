package apt

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// marksFile is the file behind apt-mark showauto. It is read directly because apt-mark also loads the whole index, which
// takes longer than the rest of a run without changes.
const marksFile = "/var/lib/apt/extended_states"

// MarksStamp returns a cache key that changes whenever the result of Automatic may change.
func (m Manager) MarksStamp() string { return m.Files(marksFile) }

// Automatic returns the packages marked as automatically installed, which autoremove removes once unused. An "all" package
// is listed under the native architecture.
func (Manager) Automatic(context.Context) (packages.Table, error) {
	text, err := os.ReadFile(marksFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("read the marks of apt: %w", err)
	}
	table := packages.Table{}
	for stanza := range strings.SplitSeq(string(text), "\n\n") {
		if p := parseControl(strings.TrimLeft(stanza, "\n")); strings.Contains(stanza, "Auto-Installed: 1") {
			table[p.Name] = append(table[p.Name], p)
		}
	}
	return table, nil
}

// MarkManual marks packages as manually installed.
func (m Manager) MarkManual(ctx context.Context, names []string, stage model.Stage) (model.Exit, error) {
	return m.change(ctx, packages.Request{}, stage, append([]string{"apt-mark", "manual", "--"}, names...)...)
}

// MarkAutomatic marks packages as automatically installed.
func (m Manager) MarkAutomatic(ctx context.Context, names []string, stage model.Stage) (model.Exit, error) {
	return m.change(ctx, packages.Request{}, stage, append([]string{"apt-mark", "auto", "--"}, names...)...)
}
