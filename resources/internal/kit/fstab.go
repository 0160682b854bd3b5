package kit

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// BootMount is an /etc/fstab entry that must mount for the machine to boot.
type BootMount struct{ Source, Point string }

// Object returns the object that a `mount` resource for this entry would manage.
func (m BootMount) Object() model.Object { return model.Object{Kind: "mount", Name: m.Point} }

// Danger returns a message on the consequence of removing the mount's source.
func (m BootMount) Danger() string {
	return fmt.Sprintf("/etc/fstab mounts %s at %s, so the next boot stops in emergency mode unless that entry goes too", m.Source, m.Point)
}

// ListMountsFrom returns the boot mounts whose source is dir or below it, except mounts that the plan removes earlier.
func (e *Env) ListMountsFrom(ahead *model.PlannedState, dir string) (mounts []BootMount) {
	const source, point, fstype, options = 0, 1, 2, 3
	table, err := e.ReadFile(ahead, "/etc/fstab")
	if err != nil { // an unreadable fstab must not block a removal
		return nil
	}
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\134`, `\`).Replace
	isOptional := func(option string) bool { return option == "nofail" || option == "noauto" }
	for line := range strings.Lines(table.Text) {
		fields := strings.Fields(line)
		if len(fields) <= options || !path.IsAbs(fields[source]) || fields[fstype] == "swap" || slices.ContainsFunc(strings.Split(fields[options], ","), isOptional) {
			continue
		}
		m := BootMount{path.Clean(unescape(fields[source])), path.Clean(unescape(fields[point]))}
		if !disk.IsWithin(m.Source, dir) {
			continue
		}
		if outcome, _ := ahead.Of(m.Object()); !outcome.Absent {
			mounts = append(mounts, m)
		}
	}
	return mounts
}
