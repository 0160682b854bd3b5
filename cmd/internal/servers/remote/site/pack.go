package site

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/spool"
)

// Pack is the set of files sent to a host.
type Pack struct {
	Digest  string
	Entries []bundle.Entry
	Held    map[string]Fate // withheld paths, with the reason

	// Data returns the tar.gz.
	Data func() (*spool.Selection, error)

	tar *spool.Selection // the tar archive of all entries

	searching sync.Mutex
	answers   map[query]bool
}

// HasEncrypted reports whether the pack may contain age or Ansible Vault data.
func (p *Pack) HasEncrypted() bool {
	return slices.ContainsFunc(p.Entries, func(e bundle.Entry) bool { return strings.HasSuffix(e.Name, ".age") }) || p.HasWord("$ANSIBLE_VAULT")
}

// Pack returns the files for a host whose manifest has the given needs. name is the directory's name on the host.
func (s *Site) Pack(ctx context.Context, needs Needs, name string) (*Pack, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := fmt.Sprintf("%q %q", name, needs)
	if s.packs[key] != nil {
		return s.packs[key], nil
	}
	extra, held, err := s.choose(ctx, needs, name)
	if err != nil {
		return nil, err
	}
	spans, err := s.snapshot.compose(extra)
	if err != nil {
		return nil, err
	}
	p := &Pack{Entries: slices.Concat(s.common.entries, extra), Held: held, tar: s.snapshot.plain.Select(spans...), answers: map[query]bool{}}
	hash, crc := sha256.New(), crc32.NewIEEE()
	if _, err := io.Copy(io.MultiWriter(hash, crc), p.tar.Reader()); err != nil {
		return nil, err
	}
	p.Digest = hex.EncodeToString(hash.Sum(nil))
	p.Data = sync.OnceValues(func() (*spool.Selection, error) { return s.snapshot.compress(spans, crc.Sum32()) })
	s.packs[key] = p
	return p, nil
}

// List returns the entries that Pack would include, and the withheld paths.
func (s *Site) List(ctx context.Context, needs Needs) ([]bundle.Entry, map[string]Fate, error) {
	extra, held, err := s.choose(ctx, needs, "")
	return slices.Concat(s.common.entries, extra), held, err
}

// choice collects the files sent to one host in addition to the common files.
type choice struct {
	*Site
	extra  map[string]bundle.Entry
	held   map[string]Fate
	levels int // largest number of ../ in any name
}

func (s *Site) choose(ctx context.Context, needs Needs, alias string) (extra []bundle.Entry, held map[string]Fate, err error) {
	c := &choice{Site: s, extra: map[string]bundle.Entry{}, held: maps.Clone(s.common.held)}
	for _, file := range needs.Named { // sorted, so a directory comes before its entries
		err = cmp.Or(err, c.addIfAllowed(ctx, file, needs))
	}
	for _, dir := range needs.Homes {
		if name, fate := s.Find(dir); slices.Contains([]Fate{Outside, Linked, Hidden}, fate) && path.Base(name) != ".." {
			err = cmp.Or(err, c.addTree(ctx, name, false))
		}
	}
	for _, dir := range needs.Listed {
		if name, fate := s.Find(dir); !fate.IsNeverSent() {
			c.add(name)
		}
	}
	maps.DeleteFunc(c.held, func(name string, _ Fate) bool {
		entry, isSent := c.extra[name]
		return isSent && !entry.Type.IsDir()
	})
	extra = bundle.Enclose(slices.Collect(maps.Values(c.extra)), s.Dir, c.levels, alias)
	slices.SortFunc(extra, func(a, b bundle.Entry) int { return cmp.Compare(a.Name, b.Name) })
	return slices.CompactFunc(extra, func(a, b bundle.Entry) bool { return a.Name == b.Name }), c.held, err
}

// addIfAllowed adds a path of needs.Named, unless it is withheld although the manifest references it.
func (c *choice) addIfAllowed(ctx context.Context, file string, needs Needs) error {
	name, fate := c.Find(file)
	if fate.IsNeverSent() {
		return nil
	}
	if c.isWithheldSeed(file) && !slices.Contains(needs.Seeds, file) {
		c.held[name] = Seed
		return nil
	}
	return c.addNamed(ctx, name, fate)
}

// addNamed adds a file, or a directory with all its contents.
func (c *choice) addNamed(ctx context.Context, name string, fate Fate) error {
	hasHeld := func() bool {
		return slices.ContainsFunc(c.Held(Linked, Key, Values, Untracked, Hidden), func(held string) bool { return IsBelow(held, name) })
	}
	if info, err := c.statOnce(name); err != nil || !info.IsDir() || fate == Sent && !hasHeld() {
		c.add(name)
		return nil //nolint:nilerr // a command may make it on the host
	}
	if path.Base(name) == ".." {
		return fmt.Errorf("%s holds the manifest's own directory: name the files in it that the hosts need", name)
	}
	return c.addTree(ctx, name, true)
}

func (c *choice) addTree(ctx context.Context, name string, isNamed bool) error {
	if !c.add(name) {
		return nil
	}
	found, err := c.scanOnce(ctx, name, isNamed)
	if err != nil {
		return err
	}
	delete(c.held, name)
	for _, entry := range found.entries {
		delete(c.held, entry.Name)
		if _, has := c.extra[entry.Name]; !has && !c.sent[entry.Name] {
			c.extra[entry.Name] = entry
		}
	}
	for _, held := range slices.Sorted(maps.Keys(found.held)) {
		if c.held[held] = found.held[held]; isNamed && found.held[held] == Linked {
			target, _ := os.Readlink(c.path(held))
			return fmt.Errorf("%s: the link to %q leads out of %s, which the manifest copies", held, target, name)
		}
	}
	return nil
}

// add adds one entry and its parent directories, following symlinks. It reports whether entries can be added under name.
func (c *choice) add(name string) bool {
	if path.Base(name) == ".." {
		c.levels = max(c.levels, strings.Count(name, ".."))
		return true
	}
	if known, has := c.extra[name]; has || c.sent[name] {
		return known.Link == ""
	}
	if !c.add(path.Dir(name)) {
		return false
	}
	info, err := c.statOnce(name)
	if err == nil {
		c.extra[name] = bundle.Entry{Name: name, Type: info.Mode() & fs.ModeType, From: c.path(name)}
	}
	return err == nil
}

// statOnce returns the result of the first os.Stat of name.
func (s *Site) statOnce(name string) (fs.FileInfo, error) {
	return callOnce(&s.stats, name, func() (fs.FileInfo, error) { return os.Stat(s.path(name)) })
}

// scanOnce returns the result of the first scan with these arguments.
func (s *Site) scanOnce(ctx context.Context, name string, isNamed bool) (*listing, error) {
	return callOnce(&s.scans, fmt.Sprint(isNamed, " ", name), func() (*listing, error) { return s.scanWithoutSeeds(ctx, name, isNamed) })
}

// callOnce calls f only if results has nothing for key, and returns the stored result.
func callOnce[T any](results *sync.Map, key string, f func() (T, error)) (T, error) {
	stored, _ := results.LoadOrStore(key, sync.OnceValues(f))
	first, _ := stored.(func() (T, error)) // a map has results of one type
	return first()
}

// Limits restricts the size of the directory sent to a host. File modes are preserved, because a newly copied file takes
// its source's mode.
var Limits = bundle.Limits{Packed: 257 << 20, Unpacked: 256 << 20, Entries: 20_000, Modes: true}

// Digest returns the hex SHA-256 of data.
func Digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
