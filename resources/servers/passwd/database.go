package passwd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
)

// queryLimit is how long a directory service may take to answer.
const queryLimit = time.Minute

var files = [...]string{"/etc/passwd", "/etc/group", "/etc/shadow"}

// errNotAsked means that a lookup needs getent, but --no-guards forbids starting processes.
var errNotAsked = errors.New("the directory service")

// Names lists the accounts that a resource needs to look up.
type Names struct{ Users, Groups []string }

// Database caches the host's accounts for one run. It rereads the files when they change, and looks up all expected names
// in one getent call.
type Database struct {
	// changing serializes account changes. useradd and the like lock the files too, but retry only once a second, and then
	// give up.
	changing sync.Mutex

	env      *kit.Env
	mutex    sync.Mutex
	expected Names
	declared map[string]bool       // declared groups; true means present
	reserved map[model.Object]bool // the uids and gids that the manifest declares
	table    *Table
	versions [len(files)]fs.FileInfo
	askedAt  model.Moment // when the cached getent results were last reset

	directories map[string]Directory // directories declared by file resources, by path
	sshd        sshd.Cache

	departing sync.Map // ownership fingerprints of the accounts that an undo removes
	returning sync.Map // the groups that an undo restores, by user
	endsLogin sync.Map // user name to func(User) bool; see DeclareLogin

	// WritesKey reports whether a `file`, `line` or `block` may write a line with this ssh key into file. It may be nil.
	WritesKey func(file, key string) bool
	// ExactGroups is the set of users declared with `only_groups`.
	ExactGroups sync.Map
	// GetsKeys is the set of users who get an ssh key from another type, such as `authorized_key`.
	GetsKeys sync.Map
}

// Directory has a directory's declared attributes. Undeclared attributes are zero.
type Directory struct {
	Owner, Group string
	Mode         *uint32
	Change       func(mode uint32) uint32 // applies a symbolic mode
}

// DeclareDirectory records a declared directory. It may be a home directory, whose file resource runs after the user
// resource.
func (db *Database) DeclareDirectory(path, owner, group string, mode *uint32) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.directories[path] = Directory{Owner: owner, Group: group, Mode: mode}
}

// DeclareChange adds a symbolic mode to a declared directory.
func (db *Database) DeclareChange(path string, change func(mode uint32) uint32) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	d := db.directories[path]
	d.Change = change
	db.directories[path] = d
}

// DeclaredDirectory returns what the manifest declares for a directory.
func (db *Database) DeclaredDirectory(path string) (Directory, bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	d, ok := db.directories[path]
	return d, ok
}

// DeclareLogin registers a function that reports whether the user's resource disables the existing account's logins.
func (db *Database) DeclareLogin(name string, ends func(have User) bool) {
	db.endsLogin.Store(name, ends)
}

// LosesLogin reports whether the manifest disables an account's logins at any point in the run.
func (db *Database) LosesLogin(have *User) bool {
	if have == nil {
		return false
	}
	ends, ok := db.endsLogin.Load(have.Name)
	return ok && ends.(func(User) bool)(*have)
}

// ExpectedUsers returns the names of the users that the manifest declares.
func (db *Database) ExpectedUsers() []string {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	return slices.Clone(db.expected.Users)
}

// New returns the database for one run. It also enables getent lookups in package accounts.
func New(env *kit.Env) *Database {
	db := &Database{env: env, declared: map[string]bool{}, reserved: map[model.Object]bool{}, directories: map[string]Directory{}}
	env.Caches.Add(func() {
		db.forget()
		db.table, db.askedAt, db.sshd = nil, model.Moment{}, sshd.Cache{}
	})
	accounts.Use(func(database, key string) string {
		reply, _ := db.getent(context.Background(), database, []string{key}) //nolint:forbidigo // a lookup has no context; queryLimit ends it
		return reply
	})
	return db
}

// Expect registers names that Read will look up later, so that lookups can be batched.
func (db *Database) Expect(names Names) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.expected.Users = append(db.expected.Users, names.Users...)
	db.expected.Groups = append(db.expected.Groups, names.Groups...)
}

// DeclareGroup notes that the manifest declares a group, as present or as absent.
func (db *Database) DeclareGroup(name string, present bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.declared[name] = present
}

// DeclaredGroup reports whether the manifest declares a group, and whether as present.
func (db *Database) DeclaredGroup(name string) (present, declared bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	present, declared = db.declared[name]
	return present, declared
}

// forget makes the next Read reread the files, even if their size and mtime are unchanged.
func (db *Database) forget() {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	clear(db.versions[:])
}

// Read returns the current accounts. Names that are not local are looked up with getent.
func (db *Database) Read(ctx context.Context, ask model.Ask, names Names) (*Table, error) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	if err := db.readFiles(); err != nil {
		return nil, err
	}
	t := *db.table
	if ask.Moment().IsAfter(db.askedAt) { // an earlier resource may have set up a directory service
		db.askedAt = ask.Moment()
		t.remoteUsers, t.remoteGroups = nil, nil
	}
	isLocalUser := func(name string) bool { return t.users.byName[name] != nil }
	isLocalGroup := func(name string) bool { return t.localGroup(name) != nil }
	users := listUnknown(names.Users, db.expected.Users, isLocalUser, t.remoteUsers)
	groups := listUnknown(names.Groups, db.expected.Groups, isLocalGroup, t.remoteGroups)
	if ask.SkipGuards && len(users)+len(groups) > 0 {
		return nil, errNotAsked
	}
	if err := db.askUsers(ctx, &t, users); err != nil {
		return nil, err
	}
	if err := db.askGroups(ctx, &t, groups); err != nil {
		return nil, err
	}
	db.table = &t
	return db.table, nil
}

// listUnknown returns the names to look up with getent. If any wanted name is unknown, it adds the unknown names that later
// resources will need.
func listUnknown[T User | Group](wanted, expected []string, isLocal func(string) bool, asked map[string]*T) []string {
	isKnown := func(name string) bool {
		_, ok := asked[name]
		return ok || isLocal(name)
	}
	if !slices.ContainsFunc(wanted, func(name string) bool { return !isKnown(name) }) {
		return nil
	}
	names := slices.DeleteFunc(slices.Concat(wanted, expected), isKnown)
	slices.Sort(names)
	return slices.Compact(names)
}

func (db *Database) readFiles() error {
	var now [len(files)]fs.FileInfo
	same := db.versions[0] != nil
	for i, path := range files {
		now[i], _ = os.Stat(path) // ReadFile reports the error
		same = same && isSameVersion(now[i], db.versions[i])
	}
	if same {
		return nil
	}
	passwd, passwdErr := os.ReadFile(files[0])
	group, groupErr := os.ReadFile(files[1])
	if err := errors.Join(passwdErr, groupErr); err != nil {
		return fmt.Errorf("read the accounts: %w", err)
	}
	shadow, err := os.ReadFile(files[2])
	t := Parse(string(passwd), string(group), string(shadow))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.ShadowErr = fmt.Errorf("read %s: %w", files[2], model.WithoutPath(err))
	}
	if errors.Is(err, fs.ErrPermission) {
		t.ShadowErr = model.NotPermitted(t.ShadowErr)
	}
	if db.table != nil {
		t.remoteUsers, t.remoteGroups = db.table.remoteUsers, db.table.remoteGroups
	}
	db.table, db.versions = t, now
	return nil
}

func isSameVersion(a, b fs.FileInfo) bool {
	if a == nil || b == nil {
		return a == b
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

func (db *Database) askUsers(ctx context.Context, t *Table, names []string) (err error) {
	t.remoteUsers, err = askFor(names, t.remoteUsers, func(names []string) ([]*User, error) {
		reply, err := db.getent(ctx, "passwd", names)
		users := parseUsers(reply)
		for _, u := range users {
			u.Remote = true
		}
		return users, err
	}, func(u *User) [2]string { return [2]string{u.Name, FormatID(u.UID)} })
	return err
}

func (db *Database) askGroups(ctx context.Context, t *Table, names []string) (err error) {
	t.remoteGroups, err = askFor(names, t.remoteGroups, func(names []string) ([]*Group, error) {
		reply, err := db.getent(ctx, "group", names)
		groups := parseGroups(reply)
		for _, g := range groups {
			g.Remote = true
		}
		return groups, err
	}, func(g *Group) [2]string { return [2]string{g.Name, FormatID(g.GID)} })
	return err
}

// askFor looks up names, and returns the results merged with earlier. A directory service may return another spelling, such
// as Ana@EXAMPLE.ORG for ana. Such an entry cannot be matched within a batch, so the remaining names are then queried one
// by one.
func askFor[T User | Group](names []string, earlier map[string]*T, query func([]string) ([]*T, error), keys func(*T) [2]string) (map[string]*T, error) {
	if len(names) == 0 {
		return earlier, nil
	}
	found, err := query(names)
	answers, respelled := make(map[string]*T, len(earlier)+len(names)), false
	maps.Copy(answers, earlier)
	for _, name := range names {
		answers[name] = nil
	}
	for _, entry := range found {
		asked := false
		for _, key := range keys(entry) {
			if _, ok := slices.BinarySearch(names, key); ok {
				answers[key], asked = entry, true
			}
		}
		respelled = respelled || !asked
	}
	for _, name := range names {
		if err == nil && respelled && answers[name] == nil {
			if found, err = query([]string{name}); len(found) > 0 {
				answers[name] = found[0]
			}
		}
	}
	return answers, err
}

// getent returns the entries that the name service has for the names.
func (db *Database) getent(ctx context.Context, database string, names []string) (string, error) {
	const someAreMissing = 2
	c := db.env.System(append([]string{"getent", database}, names...))
	c.Reply, c.Timeout = model.MaxReply, queryLimit
	exit, err := proc.Run(ctx, c)
	switch {
	case err != nil:
		return "", fmt.Errorf("getent %s: %w", database, err)
	case exit.Signal != "" || exit.Code != 0 && exit.Code != someAreMissing:
		return "", fmt.Errorf("getent %s: %s", database, exit)
	}
	return string(exit.Reply), nil
}
