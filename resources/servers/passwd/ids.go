package passwd

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

func (db *Database) reserve(id model.Object, isDeclared bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.reserved[id] = db.reserved[id] || isDeclared
}

// IsReserved reports whether the manifest declares an id. kind is uid or gid.
func (db *Database) IsReserved(kind string, id uint32) bool {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	return db.reserved[model.Object{Kind: kind, Name: FormatID(id)}]
}

// SpareUID returns the uid that useradd will assign, and the flags that stop it from taking a reserved uid.
func (db *Database) SpareUID(t *Table, system bool) (uid uint32, flags []string) {
	return newPool(db, &t.users, "uid", system).choose(nil)
}

// SpareGID returns the flags that stop groupadd or useradd from taking a reserved gid. uid is the gid that useradd prefers,
// or nil for groupadd.
func (db *Database) SpareGID(t *Table, system bool, uid *uint32) []string {
	_, flags := newPool(db, &t.groups, "gid", system).choose(uid)
	return flags
}

// IsSystemUID reports whether uid is below UID_MIN.
func IsSystemUID(uid uint32) bool {
	first, ok := ParseID(readSettings("/etc/login.defs", " \t")["UID_MIN"])
	return ok && uid < first || !ok && uid < 1000
}

// pool is an id range from login.defs. useradd and groupadd allocate upwards from the highest id in use, or for system
// accounts downwards from the lowest.
type pool struct {
	key        string // the login.defs key, without _MIN or _MAX
	low, high  int64
	system     bool
	used, kept map[int64]bool // kept: unused but reserved, by the manifest, a home directory or a removed user
}

func newPool[T User | Group](db *Database, entries *index[T], kind string, system bool) *pool {
	settings := readSettings("/etc/login.defs", " \t")
	read := func(key string, otherwise int64) int64 {
		if id, ok := ParseID(settings[key]); ok {
			return int64(id)
		}
		return otherwise
	}
	p := &pool{key: strings.ToUpper(kind), system: system, used: map[int64]bool{}, kept: map[int64]bool{}}
	p.low, p.high = read(p.key+"_MIN", 1000), read(p.key+"_MAX", 60000)
	if system {
		p.key = "SYS_" + p.key
		p.low, p.high = read(p.key+"_MIN", 101), read(p.key+"_MAX", p.low-1)
	}
	for id := range entries.byID {
		p.used[int64(id)] = true
	}
	for _, id := range listKeptIDs(db.env, kind) {
		if p.has(int64(id)) && !p.used[int64(id)] {
			p.kept[int64(id)] = true
		}
	}
	db.mutex.Lock()
	defer db.mutex.Unlock()
	for object, isDeclared := range db.reserved {
		if id, _ := ParseID(object.Name); isDeclared && object.Kind == kind && !p.used[int64(id)] {
			p.kept[int64(id)] = true
		}
	}
	return p
}

// choose predicts the id that useradd or groupadd will assign. If ids are reserved, the flags limit the program to a range
// of free ids. It needs a range because it skips ids that a directory service uses.
func (p *pool) choose(preferred *uint32) (id uint32, flags []string) {
	begin, step := p.low, int64(1)
	if p.system {
		begin, step = p.high, -1
	}
	next := begin
	for id := range p.used {
		if p.has(id) && (id-next)*step >= 0 {
			next = id + step
		}
	}
	if preferred != nil {
		next = p.prefer(int64(*preferred), next)
	}
	first := p.skip(next, step, false)
	if !p.has(first) { // end of the range: search for a gap from the start
		first = p.skip(begin, step, false)
	}
	if len(p.kept) == 0 || !p.has(first) { // if the range is full, the program reports it
		return uint32(first), nil
	}
	last := p.skip(first, step, true) - step
	return uint32(first), []string{
		"--key", p.key + "_MIN=" + FormatID(uint32(min(first, last))), "--key", p.key + "_MAX=" + FormatID(uint32(max(first, last))),
	}
}

// prefer returns uid if useradd would use it as the gid, otherwise next. For a system account, useradd also accepts a uid
// below the range.
func (p *pool) prefer(uid, next int64) int64 {
	switch {
	case p.used[uid] || uid > p.high || uid < p.low && !p.system:
		return next
	case uid < p.low:
		p.low = 1
	}
	return uid
}

func (p *pool) has(id int64) bool { return id >= p.low && id <= p.high }

// skip advances id past free ids if spare is true, otherwise past used and reserved ids. The result may be outside the
// pool.
func (p *pool) skip(id, step int64, spare bool) int64 {
	for p.has(id) && spare != (p.used[id] || p.kept[id]) {
		id += step
	}
	return id
}
