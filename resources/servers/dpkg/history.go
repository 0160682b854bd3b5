package dpkg

import (
	"cmp"
	"compress/gzip"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/providers/files"
)

// LogFile is dpkg's log.
const LogFile = "/var/log/dpkg.log"

// history is the data parsed from dpkg's and apt's logs.
type history struct {
	LogBegins time.Time // zero without a log
	Commands  []Command // oldest first

	runs      []span
	steps     map[int64][]*Package // packages that dpkg worked on, by Unix second; nil is a purged package
	installed map[string]time.Time // time of each package's latest fresh install
	removed   map[string]time.Time
	unlogged  map[*Package][]time.Time // cache for wasUnpackedBefore
	lastWrite time.Time                // modification time of statusFile
}

// span is the first and last logged second of a dpkg run.
type span struct{ from, to time.Time }

// Command is one entry of apt's history.
type Command struct{ Words, Installs, Removes []string }

// event is a line of dpkg's log.
type event struct {
	at         time.Time
	verb, name string
}

// readRotated returns the content of a log and its rotated files, oldest first.
func (db *Database) readRotated(log string) string {
	names, _ := filepath.Glob(log + "*")
	var texts []string
	for _, name := range names {
		text := db.read(name)
		if strings.HasSuffix(name, ".gz") {
			data, err := gunzip(text)
			if err != nil {
				db.Unread[name] = err
			}
			text = string(data)
		}
		texts = append(texts, text)
	}
	slices.Sort(texts) // each file begins with a date
	return strings.Join(texts, "\n")
}

func gunzip(text string) ([]byte, error) {
	r, err := gzip.NewReader(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func (db *Database) readLogs() {
	db.steps, db.installed, db.removed = map[int64][]*Package{}, map[string]time.Time{}, map[string]time.Time{}
	events := parseLog(db.readRotated(LogFile))
	status, _ := files.ReadDates(statusFile) // without the file there are no packages
	db.lastWrite = status.Modified
	correctZones(events, db.lastWrite, func(e event) time.Time {
		if e.verb == "install" && db.byName[e.name] != nil {
			return db.byName[e.name].born()
		}
		return db.byName[e.name].unpacked()
	})
	for _, e := range events {
		db.addEvent(e)
	}
	for stanza := range strings.SplitSeq(db.readRotated("/var/log/apt/history.log"), "\n\n") {
		f := parseFields(stanza)
		db.Commands = append(db.Commands, Command{strings.Fields(f["Commandline"]), listNames(f["Install"]), listNames(f["Remove"] + "," + f["Purge"])})
	}
}

func parseLog(text string) (events []event) {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) < 5 || words[3] == "triggers-pending" { // may be logged before its run's startup line
			continue
		}
		at, err := time.Parse(time.DateTime, words[0]+" "+words[1])
		if err != nil {
			continue
		}
		e := event{at, words[2], words[3]}
		if e.verb == "status" {
			e.name = words[4]
		}
		e.name, _, _ = strings.Cut(e.name, ":")
		events = append(events, e)
	}
	return events
}

// correctZones converts the log's local timestamps to absolute times. The host's time zone may have changed since, so each
// dpkg run's zone is inferred from files written at the same moment. A run without such a file inherits the previous run's
// zone.
func correctZones(events []event, lastWrite time.Time, unpacked func(event) time.Time) {
	zones, run := map[int]*time.Location{}, 0 // keyed by the index of each run's first event
	for i, e := range events {
		switch {
		case e.verb == "startup":
			run = i
		case i == len(events)-1:
			zones[run] = cmp.Or(findZone(e.at, lastWrite), zones[run])
		case e.verb == "install" || e.verb == "upgrade":
			zones[run] = cmp.Or(zones[run], findZone(e.at, unpacked(e)))
		}
	}
	zone := time.Local
	for i := range events {
		zone = cmp.Or(zones[i], zone)
		events[i].at = readIn(zone, events[i].at)
	}
}

// readIn interprets t's wall-clock time in zone.
func readIn(zone *time.Location, t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone)
}

// findZone returns the time zone in which a log timestamp matches a file's time, or nil. It prefers time.Local, which
// handles daylight saving time.
func findZone(logged, written time.Time) *time.Location {
	const unpacking = 5 * time.Second
	east := logged.Sub(written).Round(15 * time.Minute)
	for _, zone := range []*time.Location{time.Local, time.FixedZone("", int(east.Seconds()))} {
		if east.Abs() < 15*time.Hour && readIn(zone, logged).Sub(written).Abs() < unpacking {
			return zone
		}
	}
	return nil
}

func (db *Database) addEvent(e event) {
	if db.runs == nil {
		db.LogBegins = e.at
	}
	if e.verb == "startup" || db.runs == nil {
		db.runs = append(db.runs, span{from: e.at})
	}
	db.runs[len(db.runs)-1].to = e.at
	switch e.verb {
	case "install":
		db.installed[e.name] = e.at
	case "remove":
		db.removed[e.name] = e.at
	}
	p, second := db.byName[e.name], e.at.Unix()
	if !slices.Contains(db.steps[second], p) {
		db.steps[second] = append(db.steps[second], p)
	}
}

// unpacked returns when the current version was unpacked. p may be nil.
func (p *Package) unpacked() time.Time {
	if p == nil {
		return time.Time{}
	}
	list, _ := files.ReadDates(p.info + ".list")
	return list.Modified
}

// born returns when the package was first installed, using its /usr/share/doc directory, which survives upgrades.
func (p *Package) born() time.Time {
	doc, err := files.ReadDates("/usr/share/doc/" + p.Name)
	if err != nil {
		return p.unpacked()
	}
	return doc.Made()
}

// IsLogged reports whether dpkg's log reaches back to t.
func (db *Database) IsLogged(t time.Time) bool { return db.runs != nil && !t.Before(db.LogBegins) }

// IsInstalledSince reports whether the package was installed after since.
func (db *Database) IsInstalledSince(name string, since time.Time) bool {
	at, isLogged := db.installed[name]
	if isLogged || db.IsLogged(since) || db.byName[name] == nil {
		return !at.Before(since.Truncate(time.Second))
	}
	at = db.byName[name].born()
	return at.After(since) && !db.IsLogged(at)
}

// IsRemovedSince reports whether dpkg's log shows that the package was removed after since.
func (db *Database) IsRemovedSince(name string, since time.Time) bool {
	return db.Installed(name) == nil && !db.removed[name].Before(since.Truncate(time.Second))
}

// WasWriting reports whether a package probably wrote the path at time t. The log has one-second resolution, so an admin's
// script may overlap the first or last second of a dpkg run. In those seconds, the path must also relate to a package that
// dpkg was processing.
func (db *Database) WasWriting(name string, t time.Time) bool {
	second := t.Truncate(time.Second)
	switch {
	case t.After(db.lastWrite):
		return false
	case !db.IsLogged(t):
		return db.wasUnpackedBefore(name, t)
	case slices.ContainsFunc(db.runs, func(r span) bool { return second.After(r.from) && second.Before(r.to) }):
		return true
	}
	return slices.ContainsFunc(db.steps[t.Unix()], func(p *Package) bool { return db.mayWrite(p, name) })
}

// IsDoubtful reports whether there is no evidence that a package wrote the file: the log does not cover t, and no package
// ships or mentions the path.
func (db *Database) IsDoubtful(name string, t time.Time) bool {
	return !db.IsLogged(t) && !db.MakesPath(name)
}

// configuring is how long a package is assumed to write files after it is unpacked, if the log does not cover that time.
const configuring = time.Minute

func (db *Database) wasUnpackedBefore(name string, t time.Time) bool {
	if db.unlogged == nil {
		db.unlogged = map[*Package][]time.Time{}
		for _, p := range db.Packages {
			db.unlogged[p] = []time.Time{p.born(), p.unpacked()}
		}
	}
	isNear := func(at time.Time) bool { return t.Sub(at) > -time.Second && t.Sub(at) < configuring }
	return slices.ContainsFunc(db.Packages, func(p *Package) bool { return slices.ContainsFunc(db.unlogged[p], isNear) && db.mayWrite(p, name) })
}

// mayWrite reports whether p ships the path, mentions it in an install script, or has its configuration in the same /etc
// subdirectory.
func (db *Database) mayWrite(p *Package, name string) bool {
	if p == nil {
		return name == "/etc/shells"
	}
	if strings.HasPrefix(name, "/etc/pam.d/common-") {
		return strings.Contains(p.scripts(), "pam-auth-update")
	}
	topic, base := findTopic(name), path.Base(name)
	if slices.Contains(db.Holders(name), p) || strings.Contains(p.scripts(), name) || strings.Contains(base, ".") && strings.Contains(p.scripts(), base) {
		return true
	}
	isShared := !strings.HasPrefix(name, "/etc/") && topic != p.Name || strings.Contains(topic, ".") || slices.Contains([]string{"apt", "systemd", "ssl", "security"}, topic)
	return !isShared && (slices.Contains(p.topics, topic) || strings.Contains(p.Name, topic) || strings.Contains(p.scripts(), "/etc/"+topic))
}
