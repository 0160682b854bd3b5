package payload

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// inspector loads a manifest on this machine as a host will load it.
type inspector struct {
	src     manifests.Source
	site    *site.Site
	given   manifests.Inputs // of the command line
	environ []string         // the values in the operator's environment
	peers   *peers
	vault   *vault.Passwords
	isLocal bool // as in Options

	refusesRelative bool // managed paths in the directory are problems

	mu      sync.Mutex
	files   map[string][]byte // of values, by path
	words   map[string]bool   // in the files that loads have read
	usesAll bool              // a host may read any variable, as with files of its own
	asked   map[askedName]bool
}

// inspection is what one such load has found.
type inspection struct {
	*site.Inspection
	relative model.Problems        // managed paths in the directory
	opened   map[string]openedFile // the encrypted files that it reads, by digest
	answers  []wire.Answer         // to its questions about the inventory
	isOwn    bool                  // it has looked at the inventory or asked for a name, so it holds for this host alone

	valueTexts [][]byte // of the files of values that it was given

	hostname  string // of the host; "" unless the load has read its facts
	lacksFact bool   // a template has read a fact for which the host was not asked

	sharing   sync.Once
	whole     *wholeShare
	redactors sync.Map // see Payload.Redactor
}

type openedFile struct {
	text []byte
	err  error
}

// varFiles returns the files of values of a host. Those of the command line come last, and win.
func (i *inspector) varFiles(h *hosts.Host) []manifests.ValueFile {
	isUsed := i.findUsed(h, false)
	if !model.ReadsInventoryValues.In(i.site.Edition) {
		isUsed = nil
	}
	var files []manifests.ValueFile
	if h.MergedBy != "" { // also without values of the inventory, because those of roles merge too
		files = append(files, manifests.ValueFile{Path: h.MergedBy, Bytes: []byte("{}"), Ansible: true, Shared: true, MergesMaps: true})
	}
	for _, v := range h.ListValues(isUsed) {
		if v.Text == nil {
			v.Text = i.readValues(v.Path)
		}
		files = append(files, manifests.ValueFile{Path: v.Path, Bytes: v.Text, Ansible: v.IsAnsible, Shared: true})
	}
	return append(files, i.given.VarFiles...)
}

// readValues returns a file of values. Open has reported those of the selected hosts that cannot be read.
func (i *inspector) readValues(path string) []byte {
	i.mu.Lock()
	defer i.mu.Unlock()
	if _, isRead := i.files[path]; !isRead {
		i.files[path], _ = bounded.ReadFile(path, bounded.Text)
	}
	return i.files[path]
}

// isUsed reports whether the manifest may use a variable of an Ansible inventory.
func (i *inspector) isUsed(name string) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.words[name] || i.usesAll && !passwordName().MatchString(name)
}

// selectsVariables reports whether the hosts get only the variables of the inventory that the manifest may use.
func (i *inspector) selectsVariables() bool {
	return model.ReadsInventoryValues.In(i.site.Edition) && i.peers.inventory.IsAnsible
}

// learn notes the words of the files that a load has read, and reports whether some are new.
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
				for part := range bytes.SplitSeq(word, []byte("-")) { // it may be a minus
					i.words[string(part)] = true
				}
			}
		}
	}
	return isNew
}

// inspect loads the manifest with the values of a host. Without a machine, what depends on its
// facts and its environment stays unknown. It loads again when that has shown which values the
// manifest uses, or that it has read a secret one of another host. The first load that reads closed vaults only lists
// them, so that they are opened side by side.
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

// inventory returns the inventory for a load, and notes what the load asks.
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
	if machine != nil { // it cannot choose values, and with them the levels of other hosts
		own := slices.DeleteFunc(slices.Clone(machine.Environ), isValue)
		found.giveFacts(&in, machine)
		src.Environ = append(own, i.environ...)
	}
	in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
	in.Inventory, in.ListsEncrypted = i.inventory(h, found), true
	in.MaySkip = encrypted.IsLocked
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
	i.keepOffFilesBehind(ctx, given, found)
	if site.MayBeInside(found.Places, "") {
		found.relative, err = site.ExplainInside(ctx, src, "")
		found.relative = slices.DeleteFunc(found.relative, func(p model.Problem) bool {
			return found.Incomplete && p.Property == "creates" // its cwd may be unknown
		})
	}
	return found, err
}

// isValue reports whether a variable of the environment gives a value.
func isValue(pair string) bool { return strings.HasPrefix(pair, "SETTLE_VAR_") }

// mayNeedMore reports whether the manifest may name further files or variables that stay behind, once the
// facts of a host are known.
func (i *inspector) mayNeedMore(found *inspection) bool {
	if i.selectsVariables() && found.mayLookUpMore() {
		return true
	}
	return found.Incomplete && (len(i.site.Held(site.Key, site.Untracked, site.Linked)) > 0 ||
		slices.ContainsFunc([]string{"../", "group_vars", "host_vars"}, found.Mentions))
}

// listProblems returns what every host with these values would refuse.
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
