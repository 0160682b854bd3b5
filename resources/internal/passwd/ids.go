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

// SpareUID returns the uid that useradd will give to a new user. The flags keep it from
// taking one that the manifest declares for a later user.
func (db *Database) SpareUID(t *Table, system bool) (uid uint32, flags []string) {
	return newPool(db, &t.users, "uid", system).choose(nil)
}

// SpareGID returns the same flags for a new group. useradd prefers the uid for the user's own
// group; uid is nil for groupadd.
func (db *Database) SpareGID(t *Table, system bool, uid *uint32) []string {
	_, flags := newPool(db, &t.groups, "gid", system).choose(uid)
	return flags
}

// IsSystemUID reports whether a uid is outside of the range that useradd gives to people.
func IsSystemUID(uid uint32) bool {
	first, ok := ParseID(readSettings("/etc/login.defs", " \t")["UID_MIN"])
	return ok && uid < first || !ok && uid < 1000
}

// pool is a range of login.defs from which useradd and groupadd take an id. They go upwards
// from the highest one in use, and for system accounts downwards from the lowest.
type pool struct {
	key        string // of the range, without _MIN and _MAX
	low, high  int64
	system     bool
	used, kept map[int64]bool // kept ids are free, and the manifest declares them or a home or a leaver has them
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

// choose returns the id that the program will take. While ids are kept, the flags narrow its range
// to a run of spare ones: it still has a choice, for it skips the ids of a directory service.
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
	if !p.has(first) { // the end is reached, so it looks for a gap
		first = p.skip(begin, step, false)
	}
	if len(p.kept) == 0 || !p.has(first) { // the program reports a full range
		return uint32(first), nil
	}
	last := p.skip(first, step, true) - step
	return uint32(first), []string{
		"--key", p.key + "_MIN=" + FormatID(uint32(min(first, last))), "--key", p.key + "_MAX=" + FormatID(uint32(max(first, last))),
	}
}

// prefer returns the uid if useradd would take it as the gid, else next. For a system
// account it also takes one below the range.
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

// skip passes the ids that are spare, or those that are not. It may end outside of the pool.
func (p *pool) skip(id, step int64, spare bool) int64 {
	for p.has(id) && spare != (p.used[id] || p.kept[id]) {
		id += step
	}
	return id
}
