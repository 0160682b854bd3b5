package cargo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// share is the clear text that one host may ask for, by the digest of the ciphertext.
type share struct {
	files  map[string]openedFile
	values map[string]wire.Clear // those with !vault
}

var errNotShared = errors.New("the operator opens only files in the manifest's directory, and only those of this host")

// answer returns the answer to a host that asks for a digest. One !vault value brings the others, which saves a round trip for each.
func (s *share) answer(digest string) wire.Clear {
	if value, ok := s.values[digest]; ok {
		value.Others = s.values
		return value
	}
	if file, ok := s.files[digest]; ok {
		return file.clear()
	}
	return openedFile{err: errNotShared}.clear()
}

func (f openedFile) clear() wire.Clear {
	if errors.As(f.err, new(*vault.Locked)) {
		return wire.Clear{Error: fmt.Sprint(model.AdviceOf(f.err))}
	}
	if f.err != nil {
		return wire.Clear{Error: f.err.Error()}
	}
	return wire.Clear{Text: f.text}
}

// decrypt is Inputs.Decrypt for a load that has only the share.
func (s *share) decrypt(data []byte) ([]byte, error) {
	answer := s.answer(wire.Digest(data))
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return answer.Text, nil
}

// newShare returns the files that a load has opened, with only some of their variables.
// The entries of maps whose keys are foreign have the text outside.Withheld.
func newShare(found *inspection, keys *encrypted.Keys, gets func(outside.Encrypted) bool, isForeign func(key string) bool) *share {
	s, names := &share{files: map[string]openedFile{}, values: map[string]wire.Clear{}}, map[string]map[string]bool{}
	inline := map[string]bool{}
	var last []byte
	var digest string
	for _, v := range found.Encrypted {
		if !bytes.Equal(v.Data, last) {
			last, digest = v.Data, wire.Digest(v.Data)
		}
		inline[digest] = v.IsInline
		if !gets(v) {
			continue
		}
		if v.IsInline && slices.ContainsFunc(v.Keys, isForeign) {
			if _, has := s.values[digest]; !has { // an alias may have it under another key
				s.values[digest] = wire.Clear{Text: []byte(outside.Withheld)}
			}
			continue
		}
		if v.IsInline {
			text, err := keys.Decrypt(v.Data)
			s.values[digest] = openedFile{text: text, err: err}.clear()
			continue
		}
		if names[digest] == nil {
			names[digest] = map[string]bool{}
		}
		names[digest][v.Name] = true
	}
	for digest, file := range found.opened {
		if inline[digest] {
			continue
		}
		if file.err == nil && !names[digest][outside.WholeFile] {
			file.text, file.err = hosts.Withhold(file.text, names[digest], isForeign)
		}
		s.files[digest] = file
	}
	return s
}

// findShare decides which encrypted values a host gets: those that the resources read which are on there.
// If the host may load the manifest in another way than this machine has, it gets those that its files name.
func (c *Cargo) findShare(ctx context.Context, h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack) *share {
	if found.mayDiffer() {
		isNamed := c.findNamed(h, found, pack)
		return newShare(found, c.keys, func(v outside.Encrypted) bool {
			return v.Use > outside.Unread || v.Use == outside.Unread && !passwordName().MatchString(v.Name) && isNamed(v.Name)
		}, isNoKey)
	}
	found.sharing.Do(func() {
		load := func(s *share) *model.Manifest {
			again, err := c.inspector.inspectOnce(ctx, h, machine, s.decrypt)
			if err != nil {
				return nil
			}
			return again.Manifest
		}
		least := outside.Read
		gets := func(v outside.Encrypted) bool { return v.Use >= least }
		if found.share = newShare(found, c.keys, gets, isNoKey); found.Manifest == nil {
			return
		}
		// A resource that is off may still matter, as when another one requires an item of its for_each.
		if slices.ContainsFunc(found.Encrypted, func(v outside.Encrypted) bool { return v.Use == outside.ReadWhileOff }) {
			if m := load(found.share); m == nil || !slices.Equal(listOn(m), listOn(found.Manifest)) {
				least = outside.ReadWhileOff
				found.share = newShare(found, c.keys, gets, isNoKey)
			}
		}
		// The entries of other hosts stay here if the manifest is the same without them.
		hasForeign := false
		narrow := newShare(found, c.keys, gets, func(key string) bool {
			isForeign := c.inventory.IsForeign(h, key)
			hasForeign = hasForeign || isForeign
			return isForeign
		})
		if !hasForeign {
			return
		}
		if with, without := load(found.share), load(narrow); with != nil && without != nil && with.Hash == without.Hash {
			found.share = narrow
		}
	})
	return found.share
}

func isNoKey(string) bool { return false }

// mayDiffer reports whether a load has lacked something that the host has, or whether the host loads again under a new name.
func (f *inspection) mayDiffer() bool {
	return f.Incomplete || f.NeedsHost || f.hasOwnFact ||
		f.Manifest != nil && slices.ContainsFunc(f.Manifest.Resources, func(r model.Resource) bool { return r.Type == "hostname" && r.Off == "" })
}

func listOn(m *model.Manifest) (ids []string) {
	for i := range m.Resources {
		if m.Resources[i].Off == "" {
			ids = append(ids, m.Resources[i].ID())
		}
	}
	return ids
}

// findNamed returns a function that reports whether a host may come across the name of a variable.
func (c *Cargo) findNamed(h *hosts.Host, found *inspection, pack *site.Pack) func(name string) bool {
	texts := found.listJinja()
	for _, file := range c.inspector.varFiles(h) {
		texts = append(texts, file.Bytes)
	}
	return func(name string) bool {
		return found.NeedsHost || pack.HasWord(name) || slices.ContainsFunc(texts, func(text []byte) bool { return site.HasWord(text, name) })
	}
}

var jinjaCode = model.Pattern(`(?s)\{\{.*?\}\}|\{%.*?%\}`)

// listJinja returns the Jinja in the files that a load has decrypted. It may name further variables.
func (f *inspection) listJinja() (code [][]byte) {
	for _, file := range f.opened {
		if bytes.ContainsRune(file.text, '{') {
			code = append(code, jinjaCode().FindAll(file.text, -1)...)
		}
	}
	return code
}

// offerSecrets returns the function that answers a host which cannot decrypt something.
func (c *Cargo) offerSecrets(ctx context.Context, h *hosts.Host, machine *wire.Machine, inspect func() (*inspection, error), pack *site.Pack) func(digest string) wire.Clear {
	find := sync.OnceValues(func() (*share, error) {
		found, err := c.checked[h.Name], error(nil)
		if found.needsMachine() {
			found, err = inspect()
		}
		if err != nil {
			return nil, err
		}
		defer c.Terminal()() // loads take turns, and a password may be asked for
		return c.findShare(ctx, h, machine, found, pack), nil
	})
	return func(digest string) wire.Clear {
		s, err := find()
		if err != nil {
			return wire.Clear{Error: err.Error()}
		}
		return s.answer(digest)
	}
}

// needsMachine reports whether a load without the facts of a host, and without a passphrase, has left something open.
func (f *inspection) needsMachine() bool {
	for _, file := range f.opened {
		if file.err != nil {
			return true
		}
	}
	return f.mayDiffer()
}

// mayAsk reports whether a host gets something that is encrypted.
func mayAsk(r *wire.Request, pack *site.Pack) bool {
	return pack.HasEncrypted() || slices.ContainsFunc(r.VarFiles, func(f manifests.ValueFile) bool {
		return f.IsSecret() || bytes.Contains(f.Bytes, []byte(parse.VaultTag))
	})
}
