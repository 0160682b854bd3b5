package payload

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// share contains the decrypted secrets that one host may request, keyed by the digest of the ciphertext.
type share struct {
	files  map[string]openedFile
	values map[string]wire.Clear // inline !vault values
	spare  []string              // names of secrets that are sent although the host may not use them
	cause  string                // why the spare secrets are sent
}

var errNotShared = errors.New("settle decrypts only files in the manifest's directory, and only those of this host; move a lookup out of a branch that depends on a declared fact")

// answer returns the plaintext for a digest that a host requested. A request for one !vault value returns all of them, to
// save round trips.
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

// decrypt implements Inputs.Decrypt using only the secrets in s, as a host would.
func (s *share) decrypt(data []byte) ([]byte, error) {
	answer := s.answer(site.Digest(data))
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return answer.Text, nil
}

// newShare collects the secrets that a load decrypted, keeping only variables for which filterOf returns a filter. Map
// values whose path matches isWithheld are replaced by outside.Withheld.
func newShare(found *inspection, keys *encrypted.Keys, filterOf func(outside.Encrypted) hosts.Filter, isWithheld func(path []string) bool) *share {
	s, names := &share{files: map[string]openedFile{}, values: map[string]wire.Clear{}}, map[string]map[string]hosts.Filter{}
	isDecided := map[string]bool{} // true for digests that are not variable files
	var last []byte
	var digest string
	for _, v := range found.Encrypted {
		if !bytes.Equal(v.Data, last) {
			last, digest = v.Data, site.Digest(v.Data)
		}
		if _, isKnown := isDecided[digest]; !isKnown {
			isDecided[digest] = v.IsInline || v.Name == outside.WholeFile
		}
		gets := filterOf(v)
		if gets == nil {
			continue
		}
		if v.IsInline {
			s.addValue(digest, v, keys, gets, isWithheld)
			continue
		}
		if file := found.opened[digest]; v.Name == outside.WholeFile {
			if gets(string(bytes.TrimSpace(file.text))) {
				s.files[digest], isDecided[digest] = file, true
			}
			continue
		}
		if names[digest] == nil {
			names[digest] = map[string]hosts.Filter{}
		}
		names[digest][v.Name] = gets
	}
	for digest, file := range found.opened {
		if isDecided[digest] {
			continue
		}
		if file.err == nil {
			file.text, file.err = hosts.Withhold(file.text, names[digest], isWithheld)
		}
		s.files[digest] = file
	}
	return s
}

// addValue adds a decrypted !vault value, or outside.Withheld if the host must not get it.
func (s *share) addValue(digest string, v outside.Encrypted, keys *encrypted.Keys, gets hosts.Filter, isWithheld func(path []string) bool) {
	text, err := keys.Decrypt(v.Data)
	_, isKnown := s.values[digest] // a YAML alias may repeat the value under another key
	if !isWithheld(pathOf(v)) && gets(string(text)) {
		s.values[digest] = openedFile{text: text, err: err}.clear()
	} else if !isKnown {
		s.values[digest] = wire.Clear{Text: []byte(outside.Withheld)}
	}
}

// findShare decides which secrets a host may receive: those that its enabled resources read. If the manifest may load
// differently on the host, it receives every secret that its files mention. An entryFilter then removes other hosts' entries.
func (p *Payload) findShare(ctx context.Context, h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack) (*share, error) {
	found, machine = p.followRename(ctx, h, found, machine)
	load := func(s *share) *model.Manifest {
		again, err := p.inspector.inspectOnce(ctx, h, machine, s.decrypt)
		if err != nil {
			return nil
		}
		return again.Manifest
	}
	var whole *wholeShare
	if found.mayDiffer() {
		hasOff := found.findNewName() == "" && slices.ContainsFunc(found.Encrypted, func(v outside.Encrypted) bool { return v.IsOff })
		if whole = p.findNamedShare(h, found, pack, hasOff); hasOff && !haveSameResources(found.Manifest, load(whole.share)) {
			whole = p.findNamedShare(h, found, pack, false)
		}
	} else {
		found.sharing.Do(func() { found.whole = p.findWhole(found, load) })
		whole = found.whole
	}
	filter := p.newEntryFilter(h, machine, found, pack, p.keys)
	isWithheld, refusal := filter.filterEncrypted(ctx, whole.filterOf)
	if refusal != nil {
		return nil, explainRefusal(refusal)
	}
	if isWithheld == nil {
		return whole.share, nil
	}
	narrow := newShare(found, p.keys, whole.filterOf, isWithheld)
	narrow.spare, narrow.cause = whole.spare, whole.cause
	return narrow, nil
}

// wholeShare is a set of secrets whose maps still include other hosts' entries. Hosts with identical variables share it.
type wholeShare struct {
	*share
	filterOf func(outside.Encrypted) hosts.Filter
}

func withholdsNone([]string) bool { return false }

func everything(string) bool { return true }

// findWhole returns the smallest set of secrets with which the host loads the same resources. Resources in a disabled loop
// still matter for references, selection and pruning, so the host may need the secrets that their names are built from.
func (p *Payload) findWhole(found *inspection, load func(*share) *model.Manifest) *wholeShare {
	filters := map[outside.Use]hosts.Filter{outside.Read: everything}
	w := &wholeShare{filterOf: func(v outside.Encrypted) hosts.Filter { return filters[v.Use] }}
	w.share = newShare(found, p.keys, w.filterOf, withholdsNone)
	if found.Manifest == nil || !slices.ContainsFunc(found.Encrypted, func(v outside.Encrypted) bool { return v.Use == outside.ReadWhileOff }) {
		return w
	}
	names := listResources(found.Manifest)
	isInName := func(text string) bool { return strings.Contains(names, text) }
	for _, wider := range []hosts.Filter{isInName, everything} {
		m := load(w.share)
		if m != nil && listResources(m) == names {
			return w
		}
		filters[outside.ReadWhileOff] = wider
		w.share = newShare(found, p.keys, w.filterOf, withholdsNone)
	}
	for _, v := range found.Encrypted {
		if v.Use == outside.ReadWhileOff {
			w.spare, w.cause = append(w.spare, cmp.Or(v.Path, v.Name)), "its resources that are off need some of them to load"
		}
	}
	return w
}

// findNamedShare returns the secrets for a host whose reads cannot be predicted: all that its files mention.
func (p *Payload) findNamedShare(h *hosts.Host, found *inspection, pack *site.Pack, skipsOff bool) *wholeShare {
	var spare []string
	isNamed := p.findNamed(h, found, pack)
	filterOf := func(v outside.Encrypted) hosts.Filter {
		isSent := v.Use > outside.Unread || v.Use == outside.Unread && !passwordName().MatchString(v.Name) && isNamed(cmp.Or(v.Path, v.Name))
		if !isSent || skipsOff && v.IsOff {
			return nil
		}
		if v.Use != outside.Read {
			spare = append(spare, cmp.Or(v.Path, v.Name))
		}
		return everything
	}
	s := &wholeShare{filterOf: filterOf}
	s.share = newShare(found, p.keys, filterOf, withholdsNone)
	s.spare, s.cause = spare, "the manifest depends on what only the host knows, such as a declared fact"
	return s
}

// haveSameResources reports whether a and b have the same resource ids, enabled alike. It is false if either is nil.
func haveSameResources(a, b *model.Manifest) bool {
	return a != nil && b != nil && listResources(a) == listResources(b)
}

// listResources returns one line per resource, with its id and whether it is enabled.
func listResources(m *model.Manifest) string {
	var lines strings.Builder
	for i := range m.Resources {
		fmt.Fprintln(&lines, m.Resources[i].ID(), m.Resources[i].Off == nil)
	}
	return lines.String()
}

// findNamed returns a function that reports whether a variable name may appear in the host's files.
func (p *Payload) findNamed(h *hosts.Host, found *inspection, pack *site.Pack) func(name string) bool {
	texts := found.listJinja()
	for _, file := range p.inspector.varFiles(h) {
		texts = append(texts, file.Bytes)
	}
	return func(name string) bool {
		return found.NeedsHost || pack.HasWord(name) || slices.ContainsFunc(texts, func(text []byte) bool { return site.HasWord(text, name) })
	}
}

var jinjaCode = model.Pattern(`(?s)\{\{.*?\}\}|\{%.*?%\}`)

// listJinja returns the Jinja code in the decrypted files, which may refer to more variables.
func (f *inspection) listJinja() (code [][]byte) {
	for _, file := range f.opened {
		if bytes.ContainsRune(file.text, '{') {
			code = append(code, jinjaCode().FindAll(file.text, -1)...)
		}
	}
	return code
}

// offerSecrets returns two functions. The first answers a host's decryption requests. The second returns notes about
// secrets that were sent but may be unused.
func (p *Payload) offerSecrets(ctx context.Context, h *hosts.Host, machine *wire.Machine, inspect func() (*inspection, error), pack *site.Pack) (func(digest string) wire.Clear, func() model.Problems) {
	var notes model.Problems
	find := sync.OnceValues(func() (*share, error) {
		found, err := p.checked[h.Name], error(nil)
		if found.needsMachine() || h.WithheldEntries != nil {
			found, err = inspect()
		}
		if err != nil {
			return nil, err
		}
		defer p.Terminal()() // serializes loads, and allows a password prompt
		s, err := p.findShare(ctx, h, machine, found, pack)
		if err != nil {
			return nil, err
		}
		if len(s.spare) > 0 {
			notes = append(notes, model.Problem{
				File: filepath.Base(p.Path), Note: true,
				Message:    "the host gets secrets that it may not use, because " + s.cause + ": " + model.ListPaths(slices.Compact(slices.Sorted(slices.Values(s.spare)))),
				Suggestion: "to keep a secret from it, put that into the file of another group or host",
			})
		}
		return s, nil
	})
	answer := func(digest string) wire.Clear {
		s, err := find()
		if err != nil {
			return wire.Clear{Error: err.Error()}
		}
		return s.answer(digest)
	}
	return answer, func() model.Problems { return notes }
}

// needsMachine reports whether the manifest must be loaded again with the host's facts, or with passphrase prompts enabled.
func (f *inspection) needsMachine() bool {
	for _, file := range f.opened {
		if file.err != nil {
			return true
		}
	}
	return f.mayDiffer()
}

// mayAsk reports whether the host receives encrypted data, and so may request decryption.
func mayAsk(r *wire.Request, pack *site.Pack) bool {
	return pack.HasEncrypted() || slices.ContainsFunc(r.VarFiles, func(f manifests.ValueFile) bool {
		return f.IsSecret() || bytes.Contains(f.Bytes, []byte(parse.VaultTag))
	})
}
