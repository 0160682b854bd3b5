// Package dpkg reads the databases and logs of dpkg, ucf and apt to find which files and accounts packages created, and
// when. Package survey uses it to separate those from manual changes. It parses the files directly, to avoid starting a
// process per query. Start at Read.
package dpkg

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

const (
	statusFile = "/var/lib/dpkg/status"
	infoDir    = "/var/lib/dpkg/info/"
)

// Package is a Debian package that is installed, or removed but not purged.
type Package struct {
	Name, Source, Version, Arch string

	IsInstalled, IsHeld bool
	IsBasic             bool     // essential, or of priority required or important
	Brings              []string // names in Pre-Depends, Depends and Recommends
	Services            []string // its .service units, or else the units for its init scripts

	info     string   // path prefix of its files in infoDir
	topics   []string // names of the top-level /etc entries that it ships
	scripts  func() string
	postrm   func() string
	sums     func() map[string]string
	accounts func() []string // see listAccountWords

	provides, suggests []string
	succeeds           []string // names in Provides, Replaces and Conflicts
}

// Conffile is what dpkg or ucf recorded about a configuration file.
type Conffile struct {
	Package    *Package // nil if ucf's registry names no package
	Sum        string   // MD5
	UCFSum     string   // ucf's own checksum, which may differ from Sum; see templates
	IsExpected bool     // an installed package ships the file, so it should exist
}

// Database is a host's package database and history. The zero value represents a host without dpkg.
type Database struct {
	Packages  []*Package // sorted by name
	Conffiles map[string]Conffile
	Unread    map[string]error // read errors, by path

	byName   map[string]*Package
	holders  map[string][]*Package
	shipped  map[string]string // checksum to path; built by FindCopy
	unpurged []*Package
	history
}

// Read reads the database and the logs.
func Read() *Database {
	db := &Database{Conffiles: map[string]Conffile{}, Unread: map[string]error{}, byName: map[string]*Package{}, holders: map[string][]*Package{}}
	for stanza := range strings.SplitSeq(db.read(statusFile), "\n\n") {
		db.addPackage(parseFields(stanza))
	}
	db.unpurged = db.listUnpurged()
	db.readUCF()
	db.readLogs()
	return db
}

// read returns a file's content, or "" if it is missing. Other errors are recorded in Unread.
func (db *Database) read(name string) string {
	data, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		db.Unread[name] = err
	}
	return string(data)
}

func parseFields(stanza string) map[string]string {
	fields, last := map[string]string{}, ""
	for line := range strings.Lines(stanza) {
		key, text, _ := strings.Cut(line, ":")
		switch {
		case line[0] != ' ':
			fields[key], last = strings.TrimSpace(text), key
		case last == "Conffiles":
			fields[last] += line
		}
	}
	return fields
}

// listNames returns the names in a list such as "a (>= 1, automatic), b:any | c".
func listNames(list string) (names []string) {
	for _, item := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == '|' }) {
		item = strings.TrimSpace(item) + " "
		name := item[:strings.IndexAny(item, " :")]
		if name != "" && !strings.HasSuffix(name, ")") {
			names = append(names, name)
		}
	}
	return names
}

func (db *Database) addPackage(fields map[string]string) {
	status := strings.Fields(fields["Status"])
	if len(status) != 3 || status[2] == "not-installed" {
		return
	}
	p := &Package{
		Name: fields["Package"], Version: fields["Version"], Arch: fields["Architecture"], info: infoDir + fields["Package"],
		IsInstalled: status[2] != "config-files", IsHeld: status[0] == "hold",
		IsBasic:  fields["Essential"] == "yes" || fields["Priority"] == "required" || fields["Priority"] == "important",
		Brings:   listNames(fields["Pre-Depends"] + "," + fields["Depends"] + "," + fields["Recommends"]),
		provides: listNames(fields["Provides"]), suggests: listNames(fields["Suggests"]),
		succeeds: listNames(fields["Provides"] + "," + fields["Replaces"] + "," + fields["Conflicts"]),
	}
	p.Source, _, _ = strings.Cut(strings.TrimSpace(fields["Source"]+" "+p.Name), " ")
	if fields["Multi-Arch"] == "same" {
		p.info += ":" + p.Arch
	}
	p.scripts = sync.OnceValue(func() string { return db.read(p.info+".preinst") + db.read(p.info+".postinst") })
	p.postrm = sync.OnceValue(func() string { return db.read(p.info + ".postrm") })
	p.accounts = sync.OnceValue(func() []string { return listAccountWords(p.Name, p.scripts()) })
	p.sums = sync.OnceValue(func() map[string]string { return db.readSums(p.info + ".md5sums") })
	if db.byName[p.Name] == nil { // list a multi-arch package once; the configuration is shared
		db.Packages, db.byName[p.Name] = append(db.Packages, p), p
	}
	for line := range strings.Lines(fields["Conffiles"]) {
		words := strings.Fields(line)
		if len(words) > 1 && !db.Conffiles[words[0]].IsExpected {
			db.Conffiles[words[0]] = Conffile{Package: p, Sum: words[1], IsExpected: status[2] == "installed" && len(words) == 2}
		}
	}
	db.readList(p)
}

// bulk lists the directories that are not indexed: they contain most packaged files, and none is ever looked up.
var bulk = []string{"/usr/share/doc/", "/usr/share/man/", "/usr/share/locale/", "/usr/share/icons/", "/usr/include/", "/usr/src/", "/usr/lib/modules/"}

func (db *Database) readList(p *Package) {
	var scripts []string
	for name := range strings.SplitSeq(db.read(p.info+".list"), "\n") {
		name = mergeUsr(name)
		if slices.ContainsFunc(bulk, func(dir string) bool { return strings.HasPrefix(name, dir) }) {
			continue
		}
		db.holders[name] = append(db.holders[name], p)
		dir, base := path.Split(name)
		switch {
		case dir == "/etc/":
			p.topics = append(p.topics, base)
		case dir == "/usr/lib/systemd/system/" && strings.HasSuffix(base, ".service") && !strings.Contains(base, "@"):
			p.Services = append(p.Services, base)
		case dir == "/etc/init.d/":
			scripts = append(scripts, base+".service")
		}
	}
	if p.Services == nil {
		p.Services = scripts
	}
}

// mergeUsr maps a path in /lib, /bin or /sbin to its real path in /usr.
func mergeUsr(name string) string {
	if strings.HasPrefix(name, "/lib/") || strings.HasPrefix(name, "/bin/") || strings.HasPrefix(name, "/sbin/") {
		return "/usr" + name
	}
	return name
}

// readSums reads a file in the format of md5sum.
func (db *Database) readSums(file string) map[string]string {
	sums := map[string]string{}
	for line := range strings.Lines(db.read(file)) {
		sum, name, _ := strings.Cut(line, " ")
		sums[mergeUsr(path.Join("/", strings.TrimSpace(name)))] = sum
	}
	return sums
}

func (db *Database) readUCF() {
	owners := map[string]*Package{}
	for line := range strings.Lines(db.read("/var/lib/ucf/registry")) {
		name, file, _ := strings.Cut(line, " ")
		owners[strings.TrimSpace(file)] = db.byName[name]
	}
	for name, sum := range db.readSums("/var/lib/ucf/hashfile") {
		c := Conffile{Package: owners[name], Sum: sum, UCFSum: sum}
		if template, err := os.ReadFile(templates[name]); err == nil {
			c.Sum = Sum(template)
		}
		db.Conffiles[name] = c
	}
}

// Installed returns the named package, or nil if it is not installed.
func (db *Database) Installed(name string) *Package {
	p := db.byName[name]
	if p == nil || !p.IsInstalled {
		return nil
	}
	return p
}

// Holders returns the packages that ship a path.
func (db *Database) Holders(name string) []*Package { return db.holders[mergeUsr(name)] }

// AsksFor reports whether p depends on or recommends other, or a name that other provides. If p ships a service, Suggests
// counts too.
func (p *Package) AsksFor(other *Package) bool {
	isIt := func(name string) bool { return name == other.Name || slices.Contains(other.provides, name) }
	return slices.ContainsFunc(p.Brings, isIt) || p.Services != nil && slices.ContainsFunc(p.suggests, isIt)
}

// MakesPath reports whether a package ships the path or mentions it in an install script. In the script of the package that
// FindOwner returns, the base name is enough, unless the path is in a drop-in directory.
func (db *Database) MakesPath(name string) bool {
	if db.Holders(name) != nil || db.Conffiles[name].Sum != "" {
		return true
	}
	if p := db.FindOwner(name); p != nil && !dropIn().MatchString(name) && hasWord(strings.ReplaceAll(p.scripts(), "/", " "), path.Base(name)) {
		return true
	}
	return slices.ContainsFunc(db.Packages, func(p *Package) bool { return hasWord(strings.ReplaceAll(p.scripts(), "$DPKG_ROOT", ""), name) })
}

var dropIn = model.Pattern(`(\.d|-available|-enabled|/cron\.\w+|/systemd/system)/`)

// FindSum returns the recorded MD5 of a file, or "".
func (db *Database) FindSum(name string) string {
	sum, holders := db.Conffiles[name].Sum, db.Holders(name)
	if sum != "" || holders == nil {
		return sum
	}
	return holders[0].sums()[mergeUsr(name)]
}

// FindOwner returns the installed package that a path in /etc configures, or nil.
func (db *Database) FindOwner(name string) *Package {
	p := db.Conffiles[name].Package
	if p != nil {
		return db.Installed(p.Name)
	}
	topic, _, _ := strings.Cut(findTopic(name), ".")
	isNamed := func(p *Package) bool { return strings.HasPrefix(topic, p.Name) || p.Name == topic+"-common" }
	for at := name; strings.HasPrefix(at, "/etc/"); at = path.Dir(at) {
		holders := db.holders[at]
		named := slices.IndexFunc(holders, isNamed)
		switch {
		case holders == nil:
		case named >= 0:
			return db.Installed(holders[named].Name)
		case !slices.ContainsFunc(holders, func(p *Package) bool { return p.Source != holders[0].Source }):
			return db.Installed(holders[len(holders)-1].Name) // the server sorts after the client
		}
	}
	return db.Installed(topic)
}

// findTopic returns the first path element below /etc, such as "nginx". For paths in the shared /etc/default or outside
// /etc, it returns the base name.
func findTopic(name string) string {
	topic, _, _ := strings.Cut(strings.TrimPrefix(name, "/etc/"), "/")
	if topic == "" || topic == "default" {
		return path.Base(name)
	}
	return topic
}
