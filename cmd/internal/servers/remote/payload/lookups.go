package payload

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

var (
	variableLookup = model.Pattern(`\b(lookup|query|q)\s*\(\s*[\\"']+(ansible\.\w+\.)?(vars|template)\b`)
	jinjaComment   = model.Pattern(`(?s)(^|[^$])\{#.*?#\}`)
)

// mayLookUpMore reports whether the host may read a variable that the local load did not. With more facts, lookup('vars')
// may compute a different name, and lookup('template') may find a different file.
func (f *inspection) mayLookUpMore() bool {
	return f.mayDiffer() && slices.ContainsFunc(slices.Concat(f.Texts, f.listJinja(), f.valueTexts), func(text []byte) bool {
		return bytes.ContainsRune(text, '(') && variableLookup().Match(text) && variableLookup().Match(jinjaComment().ReplaceAll(text, nil))
	})
}

// askedName is a variable that lookup('vars') requests on a host. isAny means all of the host's variables.
type askedName struct {
	host, name string
	isAny      bool
}

// learnAsked records the variable names that a host's lookups request, and reports whether any are new. isLast means that
// no later local load will have more data about the host.
func (i *inspector) learnAsked(h *hosts.Host, found *inspection, isLast bool) (isNew bool) {
	if !i.selectsVariables() {
		return false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	before := len(i.asked)
	for _, name := range found.AskedNames {
		i.asked, found.isOwn = entry.Put(i.asked, askedName{host: h.Name, name: name}, true), true
	}
	if isLast && found.mayLookUpMore() {
		i.asked = entry.Put(i.asked, askedName{host: h.Name, isAny: true}, true)
	}
	return len(i.asked) > before
}

func (i *inspector) isAsked(name askedName) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.asked[name]
}

// findUsed returns a predicate like isUsed that also accepts the variables requested by h's lookups.
func (i *inspector) findUsed(h *hosts.Host, asksAny bool) func(name string) bool {
	asksAny = asksAny || i.isAsked(askedName{host: h.Name, isAny: true})
	return func(name string) bool {
		isAsked := asksAny || i.isAsked(askedName{host: h.Name, name: name})
		return i.isUsed(name) || isAsked && !passwordName().MatchString(name)
	}
}

// noteAllVariables returns a note if h receives all its inventory variables because its lookups cannot be predicted.
func (p *Payload) noteAllVariables(h *hosts.Host) model.Problems {
	if !p.inspector.isAsked(askedName{host: h.Name, isAny: true}) {
		return nil
	}
	return model.Problems{{
		File: filepath.Base(p.Path), Note: true,
		Message:    "the host gets all of its clear variables of the inventory, because the lookup vars or template may depend on what only the host knows, such as a declared fact",
		Suggestion: "to keep a variable from it, put that into the file of another group or host",
	}}
}

// keepOffFilesBehind avoids sending files that only disabled resources look up. The files are still sent if omitting them
// would change the manifest's list of resources.
func (i *inspector) keepOffFilesBehind(ctx context.Context, src manifests.Source, found *inspection) {
	held := map[string]bool{}
	for _, path := range found.OffFiles {
		path, _ = site.Local(path) // always local: the load read no files on the host
		if _, fate := i.site.Find(path); fate != site.Sent {
			held[path] = true
		}
	}
	if len(held) == 0 || i.isLocal {
		return
	}
	read := src.Include
	src.Include = func(path string) ([]byte, error) {
		if held[path] {
			return nil, errors.New("the host does not get this file")
		}
		return read(path)
	}
	if without, _, err := i.site.Inspect(ctx, src); err == nil && haveSameResources(found.Manifest, without.Manifest) {
		found.Named, found.sentTexts = without.Named, without.Texts
	}
}

// readShared reads a file for a lookup inside another host's variable. Any host may request that variable, so the file must
// be sent to all hosts anyway.
func readShared(ctx context.Context, s *site.Site, path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("is not a regular file")
	}
	if _, fate := s.Find(path); fate != site.Sent {
		return nil, errors.New(fate.Explain())
	}
	return argfiles.ReadFile(ctx, path, nil)
}
