// Package systemd reads and changes units of the systemd service manager by
// running systemctl and journalctl. It decides nothing: which unit has to change,
// and how, is for the resource type to say.
package systemd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// properties lists what Show asks of each unit.
const properties = "Id,LoadState,ActiveState,SubState,UnitFileState,FragmentPath,DropInPaths,Type,RemainAfterExit," +
	"NeedDaemonReload,CanReload,CanStart,RefuseManualStart,Result,ExecMainStatus,NRestarts,InvocationID,ActiveEnterTimestampMonotonic,TriggeredBy,MainPID,Listen," +
	"Wants,Requires,ConsistsOf,Triggers,RequiredBy,RequisiteOf,BoundBy"

// Manager runs systemctl. Run runs a command to its end. Command builds it from
// its words and extra environment variables.
type Manager struct {
	Run     func(context.Context, model.Command) (model.Exit, error)
	Command func(argv []string, extra ...string) model.Command
	Clock   func() time.Duration // the monotonic clock of the system, which systemd's times are of
}

// IsBooted reports whether systemd manages this machine, as sd_booted(3) does.
func IsBooted() bool {
	info, err := os.Lstat("/run/systemd/system")
	return err == nil && info.IsDir()
}

// Show returns the state of every named unit, in the order of names, from one
// systemctl process. A unit that does not exist has the load state not-found.
// Where systemd does not run, only the files are known, and no process starts.
func (m Manager) Show(ctx context.Context, timeout time.Duration, names ...string) ([]units.Unit, error) {
	return m.showWith(ctx, timeout, names)
}

// ShowWithSockets is Show, and also fills Unit.Sockets. The same process answers for the sockets.
func (m Manager) ShowWithSockets(ctx context.Context, timeout time.Duration, names ...string) ([]units.Unit, error) {
	return m.showWith(ctx, timeout, names, "*.socket")
}

// showWith relies on systemctl to answer for the patterns after the names.
func (m Manager) showWith(ctx context.Context, timeout time.Duration, names []string, patterns ...string) ([]units.Unit, error) {
	if !IsBooted() {
		return findUnits(names), nil
	}
	text, err := m.show(ctx, timeout, properties, slices.Concat(names, []string{witness}, patterns)...)
	if err != nil {
		return nil, err
	}
	blocks := parseBlocks(text)
	if len(blocks) < len(names)+1 || len(blocks) > len(names)+1 && patterns == nil {
		return nil, fmt.Errorf("systemctl show: %d units were asked for, %d were answered", len(names)+1, len(blocks))
	}
	list, now := make([]units.Unit, len(names)), m.Clock()
	for i, name := range names {
		list[i] = parseUnit(blocks[i], now)
		list[i].Name = name
		if patterns != nil {
			list[i].Sockets = listLive(list[i].Triggers, blocks[len(names)+1:])
		}
		if blocks[len(names)]["NeedDaemonReload"] == "yes" { // so it says nothing about this unit
			list[i].Stale = list[i].Modified.After(lastLoad()) || hasNewDropIn(list[i].ID, blocks[i]["DropInPaths"])
		}
		list[i].Stale = list[i].Stale || hasNewScript(list[i])
	}
	return list, nil
}

// listLive returns the sockets among the triggers that start at boot, or listen. A pattern finds no inactive unit.
func listLive(triggers string, sockets []map[string]string) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(triggers), func(name string) bool {
		listens := slices.ContainsFunc(sockets, func(v map[string]string) bool { return v["Id"] == name && v["ActiveState"] == "active" })
		return units.Suffix(name) != ".socket" || !listens && !isWanted(name)
	}), " ")
}

func (m Manager) show(ctx context.Context, timeout time.Duration, properties string, names ...string) (string, error) {
	c := m.Command(append([]string{"systemctl", "show", "-p", properties, "--"}, names...))
	c.Reply, c.Timeout = model.MaxReply, timeout
	exit, err := m.Run(ctx, c)
	switch {
	case err != nil:
		return "", fmt.Errorf("systemctl show: %w", err)
	case exit.Code != 0 && lacksBus():
		return "", model.NotPermitted(errors.New("without D-Bus, reading services needs root"))
	case exit.Code != 0 || exit.Signal != "":
		return "", fmt.Errorf("systemctl show: %s: %s", exit, firstLine(exit.Output))
	}
	return string(exit.Reply), nil
}

// lacksBus reports whether this user has no way to reach systemd. Root has a socket of its own.
func lacksBus() bool {
	_, err := os.Stat("/run/dbus/system_bus_socket")
	return os.Geteuid() != 0 && err != nil
}

// FindFailedDependency returns the failed unit that another one needs, directly or through
// others, "" without one. systemctl only says that there is one.
func (m Manager) FindFailedDependency(ctx context.Context, timeout time.Duration, unit string) string {
	found := []string{unit}
	for next := 0; next < len(found); {
		text, err := m.show(ctx, timeout, "Id,ActiveState,Requires,Requisite,BindsTo", found[next:]...)
		if err != nil {
			return ""
		}
		next = len(found)
		for _, v := range parseBlocks(text) {
			if v["ActiveState"] == "failed" && v["Id"] != unit {
				return v["Id"]
			}
			for _, name := range parseList(v["Requires"] + " " + v["Requisite"] + " " + v["BindsTo"]) {
				if !slices.Contains(found, name) {
					found = append(found, name)
				}
			}
		}
	}
	return ""
}

// ShowSockets returns the socket units that are not inactive.
func (m Manager) ShowSockets(ctx context.Context, timeout time.Duration) ([]units.Unit, error) {
	text, err := m.show(ctx, timeout, properties, "*.socket")
	return Parse(text, m.Clock()), err
}

// Parse reads the output of systemctl show. now is the time of the monotonic clock.
func Parse(output string, now time.Duration) []units.Unit {
	var list []units.Unit
	for _, values := range parseBlocks(output) {
		list = append(list, parseUnit(values, now))
	}
	return list
}

// parseBlocks reads blocks of KEY=VALUE lines, one block a unit, with an empty line between
// them.
func parseBlocks(output string) []map[string]string {
	var list []map[string]string
	for block := range strings.SplitSeq(output, "\n\n") {
		values := map[string]string{}
		for line := range strings.Lines(block) {
			if key, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "="); ok {
				if key == "Listen" { // it has a line for each address
					value = strings.TrimSpace(values[key] + " " + value)
				}
				values[key] = value
			}
		}
		if len(values) > 0 {
			list = append(list, values)
		}
	}
	return list
}

// parseList reads a list of systemctl show. It quotes an item with a backslash, as in an escaped name.
func parseList(text string) []string {
	items := strings.Fields(text)
	for i, item := range items {
		if plain, err := strconv.Unquote(item); err == nil {
			items[i] = plain
		}
	}
	return items
}

func parseUnit(v map[string]string, now time.Duration) units.Unit {
	number := func(key string) int {
		n, _ := strconv.Atoi(v[key]) // a unit that is no service has no such property
		return n
	}
	modified := lastModified(append(parseList(v["DropInPaths"]), v["FragmentPath"]))
	return units.Unit{
		ID: v["Id"], Load: v["LoadState"], Active: v["ActiveState"], Sub: v["SubState"],
		File: v["UnitFileState"], Fragment: v["FragmentPath"], Modified: modified, Linked: findLinked(v["Id"], v["FragmentPath"]), Result: v["Result"],
		ExitStatus: number("ExecMainStatus"), Restarts: number("NRestarts"), Invocation: v["InvocationID"],
		Up:        now - time.Duration(number("ActiveEnterTimestampMonotonic"))*time.Microsecond,
		Transient: v["Type"] == "oneshot" && v["RemainAfterExit"] == "no",
		IsOneshot: v["Type"] == "oneshot", IsTriggered: v["TriggeredBy"] != "",
		Stale:     v["NeedDaemonReload"] == "yes" || hasNewDropIn(v["Id"], v["DropInPaths"]),
		CanReload: v["CanReload"] == "yes",
		CanStart:  v["CanStart"] != "no" && v["RefuseManualStart"] != "yes",
		PID:       number("MainPID"), Triggers: strings.Join(parseList(v["TriggeredBy"]), " "), Listen: v["Listen"],
		Parts: listParts(v), Activates: strings.Join(parseList(v["Triggers"]), " "),
		Dependents: strings.Join(parseList(v["RequiredBy"]+" "+v["RequisiteOf"]+" "+v["BoundBy"]+" "+v["ConsistsOf"]), " "),
	}
}

// listParts returns Unit.Parts. A unit that is only wanted, such as network.target, does none of the work
// of the oneshot. Neither does a part that only starts by hand.
func listParts(v map[string]string) string {
	if v["Type"] != "oneshot" {
		return ""
	}
	wanted := parseList(v["Wants"] + " " + v["Requires"])
	parts := slices.DeleteFunc(parseList(v["ConsistsOf"]), func(name string) bool { return !slices.Contains(wanted, name) })
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

// ReadFileStates reads anew whether units start at boot or are masked. Show does not know
// of a link that was made or removed since systemd loaded the unit.
func (m Manager) ReadFileStates(ctx context.Context, timeout time.Duration, list []*units.Unit) error {
	err := m.readFileStates(ctx, timeout, list)
	for _, u := range list {
		if u.IsMasked() {
			u.Hidden = findHidden(u.ID)
		}
	}
	return err
}

// readFileStates starts one process for all units whose links have to be read, and one
// more for each SysV script.
func (m Manager) readFileStates(ctx context.Context, timeout time.Duration, list []*units.Unit) error {
	var native []*units.Unit
	for _, u := range list {
		switch u.File {
		case "", "transient", "bad": // it has no file that could change
		case "generated":
			word, err := m.isEnabled(ctx, timeout, u.ID)
			if err != nil {
				return err
			}
			u.File = model.LastLine(word)
			u.Stale = false // it has no [Install] section that could have changed
		case "enabled":
			if !isStillEnabled(u) {
				native = append(native, u)
			}
		default:
			native = append(native, u)
		}
	}
	if len(native) == 0 {
		return nil
	}
	ids := make([]string, len(native))
	for i, u := range native {
		ids[i] = u.ID
	}
	text, err := m.isEnabled(ctx, timeout, ids...)
	if err != nil {
		return err
	}
	words := strings.Fields(text)
	switch {
	case len(words) == len(native):
		for i, u := range native {
			u.File = words[i]
		}
		return nil
	case len(native) == 1: // its file is gone
		native[0].File = ""
		return nil
	}
	for _, u := range native { // the answer ends at the first unit without a file
		if err := m.readFileStates(ctx, timeout, []*units.Unit{u}); err != nil {
			return err
		}
	}
	return nil
}

// isEnabled returns the output of systemctl is-enabled, one word for each unit. The exit code
// is of no use: it is 0 when one of them is enabled.
func (m Manager) isEnabled(ctx context.Context, timeout time.Duration, ids ...string) (string, error) {
	c := m.Command(append([]string{"systemctl", "is-enabled", "--"}, ids...))
	c.Reply, c.Timeout = model.MaxReply, timeout
	exit, err := m.Run(ctx, c)
	if err != nil {
		return "", fmt.Errorf("systemctl is-enabled: %w", err)
	}
	return string(exit.Reply), nil
}

// Do runs systemctl with a verb and a unit ("" for daemon-reload), and returns
// its output. A non-zero exit is an error that holds systemctl's first line.
// Links of unit files are changed without a word to systemd: it would load all files each
// time. It knows the links after the next daemon-reload.
func (m Manager) Do(ctx context.Context, stage model.Stage, timeout time.Duration, verb, unit string) (string, error) {
	m.Run = stage.Record(m.Run)
	switch verb {
	case "daemon-reload":
		if !IsBooted() {
			return "", nil
		}
		return m.systemctl(ctx, timeout, nil, verb)
	case "unlink": // of a path that AskedLinks returned
		return removeLink(unit)
	case "enable", "reenable", "link", "mask":
		return m.changeLinks(ctx, timeout, verb, "--", unit)
	case "disable", "unmask":
		if isScript(unit) { // its helper would disable it twice
			return m.changeLinks(ctx, timeout, verb, "--", unit)
		}
		// Links that last until the next boot are kept apart, and hold as long as they are there.
		runtime, err := m.changeLinks(ctx, timeout, verb, "--runtime", "--", unit)
		switch {
		case strings.Contains(runtime, "--runtime cannot be used"): // systemd 239, whose plain call covers both
			runtime = ""
		case err != nil:
			return runtime, err
		}
		text, err := m.changeLinks(ctx, timeout, verb, "--", unit)
		return runtime + text, err
	}
	return m.systemctl(ctx, timeout, nil, verb, "--", unit)
}

// changeLinks returns the lines about links only when it succeeds. systemctl also explains
// at length that a unit has nothing to link, and repeats what the SysV helper says.
func (m Manager) changeLinks(ctx context.Context, timeout time.Duration, args ...string) (string, error) {
	text, err := m.systemctl(ctx, timeout, []string{"SYSTEMD_OFFLINE=1"}, args...)
	if err != nil {
		return text, err
	}
	var links strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "Created symlink") || strings.HasPrefix(line, "Removed ") {
			links.WriteString(line)
		}
	}
	return links.String(), nil
}

func (m Manager) systemctl(ctx context.Context, timeout time.Duration, extra []string, args ...string) (string, error) {
	c := m.Command(append([]string{"systemctl"}, args...), extra...)
	c.Timeout = timeout
	exit, err := m.Run(ctx, c)
	switch {
	case err != nil:
		return exit.Output, err
	case exit.Signal != "":
		return exit.Output, errors.New("systemctl was " + exit.String())
	case exit.Code != 0:
		return exit.Output, errors.New(firstLine(exit.Output))
	}
	return exit.Output, nil
}

// logLines is how many lines of the journal Log returns.
const logLines = 20

// Log returns the last lines that the processes of a unit wrote since a moment. Where the
// journal has no such line, it returns the output of systemctl status. Lines are not
// selected by the id of the activation: a busy journald reads that id after the process has
// ended, and finds none or that of the next start.
func (m Manager) Log(ctx context.Context, timeout time.Duration, unit string, since time.Time) string {
	_, _ = m.output(ctx, timeout, "journalctl", "--sync") // without it, the last lines may be missing
	moment := fmt.Sprintf("--since=@%d.%06d", since.Unix(), since.Nanosecond()/1000)
	// Do not pass -n: together with --since, systemd 252 returns the first lines instead of the last.
	text, err := m.output(ctx, timeout, "journalctl", "-q", "-o", "cat", moment, "_SYSTEMD_UNIT="+unit)
	if err == nil && strings.TrimSpace(text) != "" {
		lines := slices.Collect(strings.Lines(text))
		return strings.Join(lines[max(0, len(lines)-logLines):], "")
	}
	text, _ = m.output(ctx, timeout, "systemctl", "status", "--no-pager", "--full", "--", unit)
	return text
}

func (m Manager) output(ctx context.Context, timeout time.Duration, argv ...string) (string, error) {
	c := m.Command(argv)
	c.Timeout = timeout
	exit, err := m.Run(ctx, c)
	return exit.Output, err
}

// firstLine returns the first line of output without systemctl's own prefix.
func firstLine(output string) string {
	line := model.FirstLine(output)
	for _, prefix := range []string{"Failed to ", "Job for "} {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			return strings.TrimSuffix(rest, ".")
		}
	}
	if line == "" {
		return "systemctl gave no reason"
	}
	return line
}
