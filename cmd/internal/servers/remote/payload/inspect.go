package payload

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// inspector loads a manifest locally in the same way that a host will.
type inspector struct {
	src     manifests.Source
	site    *site.Site
	given   manifests.Inputs // from the command line
	environ []string         // the controller's SETTLE_VAR_ environment variables
	peers   *peers
	vault   *vault.Passwords
	isLocal bool // as in Options

	refusesRelative bool // managing a path inside the manifest's directory is an error

	mu      sync.Mutex
	files   map[string][]byte // contents of variable files, by path
	words   map[string]bool   // all words in the files read so far
	usesAll bool              // a host may read any variable, for example from its own files
	asked   map[askedName]bool
}

// inspection is the result of loading the manifest locally on behalf of a host.
type inspection struct {
	*site.Inspection
	relative model.Problems        // errors for managed paths inside the manifest's directory
	opened   map[string]openedFile // encrypted files that the load read, by digest
	answers  []wire.Answer         // answers to the load's inventory queries
	isOwn    bool                  // the load read the inventory or used lookup('vars'), so hosts cannot share it

	valueTexts [][]byte // contents of the variable files
	sentTexts  [][]byte // Texts without the files that the host does not get; nil if the manifest is invalid

	hostname  string // "" unless the load read the host's facts
	lacksFact bool   // a template read an Ansible fact that was not gathered

	sharing   sync.Once
	whole     *wholeShare
	redactors sync.Map // cache for Payload.Redactor

	listing sync.Once
	leaves  map[string][][]string // hosts.ListLeaves of each decrypted variable file, by variable

	summing   sync.Once
	inputSums checkout.Sums
}

// sumInputs returns the cached result of checkout.SumInputs. The patterns come from this load and not from the host, so that
// a host cannot query other files of the checkout.
func (f *inspection) sumInputs(ctx context.Context, dir string) checkout.Sums {
	if f == nil || f.Manifest == nil {
		return checkout.Sums{}
	}
	f.summing.Do(func() { f.inputSums = checkout.SumInputs(ctx, f.Manifest, dir) })
	return f.inputSums
}

type openedFile struct {
	text []byte
	err  error
}

// varFiles returns a host's variable files. Files from the command line come last, and take precedence.
func (i *inspector) varFiles(h *hosts.Host) []manifests.ValueFile {
	var files []manifests.ValueFile
	if h.MergedBy != "" { // needed even without inventory variables, because role variables merge too
		files = append(files, manifests.ValueFile{Path: h.MergedBy, Bytes: []byte("{}"), Ansible: true, Shared: true, MergesMaps: true})
	}
	for _, v := range h.ListValues(i.findUsed(h, false)) {
		if v.Text == nil {
			v.Text = i.readValues(v.Path)
		}
		files = append(files, manifests.ValueFile{Path: v.Path, Bytes: v.Text, Ansible: v.IsAnsible, Shared: true})
	}
	return append(files, i.given.VarFiles...)
}

// readValues returns the content of a variable file, cached. It ignores errors, which Open has reported for the selected
// hosts.
func (i *inspector) readValues(path string) []byte {
	i.mu.Lock()
	defer i.mu.Unlock()
	if _, isRead := i.files[path]; !isRead {
		i.files[path], _ = bounded.ReadFile(path, bounded.Text)
	}
	return i.files[path]
}

// isUsed reports whether the manifest may use the named Ansible inventory variable.
func (i *inspector) isUsed(name string) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.words[name] || i.usesAll && !passwordName().MatchString(name)
}

// selectsVariables reports whether hosts receive only the inventory variables that the manifest may use.
func (i *inspector) selectsVariables() bool {
	return i.peers.inventory.IsAnsible
}

// learn records every word in the files that a load read, as a possible variable name. It reports whether any are new.
func (i *inspector) learn(found *inspection) (isNew bool) {
	if !i.selectsVariables() {
		return false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	isNew = !i.usesAll && found.NeedsHost
	i.usesAll = i.usesAll || isNew
	for _, text := range slices.Concat(found.Texts, found.listJinja()) {
		for word := range bytes.FieldsFuncSeq(bytes.ReplaceAll(text, []byte{0}, nil), func(r rune) bool { return r != '_' && r != '-' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
			if !i.words[string(word)] {
				i.words[string(word)], isNew = true, true
				for part := range bytes.SplitSeq(word, []byte("-")) { // the hyphen may be a minus sign
					i.words[string(part)] = true
				}
			}
		}
	}
	return isNew
}

// inspect loads the manifest with a host's variables. If machine is nil, values that depend on the host's facts or
// environment stay unknown. It reloads whenever a load finds more used variables, or turns out to have read another host's
// secret. The first load that needs undecrypted vaults only collects them, so that they can be decrypted in parallel.
func (i *inspector) inspect(ctx context.Context, h *hosts.Host, machine *wire.Machine, keys *encrypted.Keys) (*inspection, error) {
	for hasListed := false; ; {
		var closed []string
		found, err := i.inspectOnce(ctx, h, machine, func(data []byte) ([]byte, error) {
			if hasListed || !vault.Is(data) || i.vault.HasTried(data) {
				return keys.Decrypt(data)
			}
			closed = append(closed, string(data))
			return nil, &vault.Locked{Err: errors.New("it is not opened yet")}
		})
		if err != nil {
			return nil, err
		}
		if closed != nil {
			i.vault.Prepare(closed)
			hasListed = true
			continue
		}
		hasReadSecrets := i.peers.setSecrets(found.SecretNames) && !i.peers.answersAlike(found.answers)
		if i.learn(found) || hasReadSecrets {
			continue
		}
		if !i.learnAsked(h, found, machine != nil) {
			return found, nil
		}
	}
}

// inventory returns the inventory for a load, and records the load's queries in found.
func (i *inspector) inventory(h *hosts.Host, found *inspection) func() *manifests.Inventory {
	return sync.OnceValue(func() *manifests.Inventory {
		found.isOwn = true
		return i.peers.describe(h).Open(func(q wire.Question) wire.Answer {
			found.answers = append(found.answers, i.peers.answer(q))
			return found.answers[len(found.answers)-1]
		})
	})
}

func (i *inspector) inspectOnce(ctx context.Context, h *hosts.Host, machine *wire.Machine, decrypt func([]byte) ([]byte, error)) (*inspection, error) {
	found := &inspection{opened: map[string]openedFile{}}
	src, _, err := argfiles.ReadManifest(ctx, i.src.Path, nil)
	if err != nil {
		return nil, err
	}
	in := i.given
	in.VarFiles, in.Host, in.AnsibleFact, in.Foreign, src.Environ = i.varFiles(h), nil, nil, machine == nil, i.environ
	for _, file := range in.VarFiles {
		found.valueTexts = append(found.valueTexts, file.Bytes)
	}
	if machine != nil { // drop the host's SETTLE_VAR_ values, which could select other hosts' data
		own := slices.DeleteFunc(slices.Clone(machine.Environ), isValue)
		found.giveFacts(&in, machine)
		src.Environ = append(own, i.environ...)
	}
	in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
	in.Inventory, in.ListsEncrypted = i.inventory(h, found), true
	in.MaySkip, in.WithheldEntries = encrypted.IsLocked, h.WithheldEntries
	in.Decrypt = func(_ string, data []byte) ([]byte, error) {
		text, err := decrypt(data)
		found.opened[site.Digest(data)] = openedFile{text, err}
		return text, err
	}
	src.Inputs = in
	src.ListsPlaces = machine == nil && i.refusesRelative
	given := src
	if found.Inspection, src, err = i.site.Inspect(ctx, given); err != nil || found.Manifest == nil {
		return found, err
	}
	found.sentTexts = found.Texts
	i.keepOffFilesBehind(ctx, given, found)
	if site.MayBeInside(found.Places, "") {
		found.relative, err = site.ExplainInside(ctx, src, "")
		found.relative = slices.DeleteFunc(found.relative, func(p model.Problem) bool {
			return found.Incomplete && p.Property == "creates" // the command's `cwd` may be unknown
		})
	}
	return found, err
}

// isValue reports whether an environment entry sets a manifest variable.
func isValue(pair string) bool { return strings.HasPrefix(pair, "SETTLE_VAR_") }

// mayNeedMore reports whether, once the host's facts are known, the manifest may need files or variables that are not sent
// by default.
func (i *inspector) mayNeedMore(found *inspection) bool {
	if i.selectsVariables() && found.mayLookUpMore() {
		return true
	}
	return found.Incomplete && (len(i.site.Held(site.Key, site.Untracked, site.Hidden, site.Linked)) > 0 ||
		slices.ContainsFunc([]string{"../", "group_vars", "host_vars"}, found.Mentions))
}

// listProblems returns the errors that every host with these variables would report.
func (f *inspection) listProblems(strict bool) model.Problems {
	if f.NeedsHost {
		return nil
	}
	problems := slices.Concat(f.Problems, f.Unsent, f.relative)
	for _, w := range f.Warnings {
		if strict && !w.Note && !f.Incomplete {
			problems = append(problems, w)
		}
	}
	return problems
}
