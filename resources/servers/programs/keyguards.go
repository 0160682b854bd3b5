package programs

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/user"
)

// saysKeyFile is the directive that names the key file that the `@diff` lines apply to. Only the ssh key types can print
// it.
const saysKeyFile = "@key_file="

// keyState is the per-run state of a resource that manages ssh keys.
type keyState struct {
	file      string   // from the last `get`: path of the key file
	diff      []string // from the last `get`: changed lines, prefixed with + or -
	found     []string // from the last `get`: this resource's keys that are in the file
	formerID  string   // for an orphan: the resource that declared it
	hasLooked atomic.Bool
	isRefused atomic.Bool // the last comparison failed

	isAutomatic, isForced bool // set only during an undo
}

type comparer = func(context.Context, model.Ask) (*kit.Change, error)

// takeKeyFile stores the path from the `@key_file` line, and returns the rest of the output of `get`.
func (r *resource) takeKeyFile(output []byte) (rest []byte) {
	if r.Keys == "" {
		return output
	}
	r.keys.file = ""
	for line := range bytes.Lines(output) {
		if file, ok := strings.CutPrefix(string(line), saysKeyFile); ok {
			r.keys.file = strings.TrimSuffix(file, "\n")
		} else {
			rest = append(rest, line...)
		}
	}
	return rest
}

// takeKeys moves the key file's `@diff` lines from have to r.keys, because reports show only fingerprints.
func (r *resource) takeKeys(have state) {
	if r.Keys == "" {
		return
	}
	former, _ := splitFormer(have[saysFormer])
	r.keys.found = nil
	for _, line := range former["lines"] {
		r.keys.found = append(r.keys.found, r.parseKey(line).name())
	}
	r.keys.diff = slices.DeleteFunc(have[saysDiff], func(line string) bool { return line == "" })
	delete(have, saysDiff)
}

// guardKeys wraps compare with the conflict and lockout checks for ssh keys.
func (r *resource) guardKeys(compare comparer) comparer {
	if r.Keys == "" {
		return compare
	}
	return func(ctx context.Context, ask model.Ask) (*kit.Change, error) {
		if err := r.findRival(); err != nil {
			return nil, err
		}
		if ended, err := r.prepareLeftover(ctx, ask); ended != nil || err != nil {
			return ended, err
		}
		c, err := compare(ctx, ask)
		r.keys.hasLooked.Store(c != nil)
		r.keys.isRefused.Store(err != nil)
		if c != nil && c.KeepsGate && !r.isOfUndo {
			c.Unmet = append(c.Unmet, notRevoked+c.Keep)
		}
		if c == nil || c.Keep != "" {
			return c, err
		}
		if c.Action != model.NoAction || err != nil {
			c.Diff = r.showKeys(r.keys.diff)
		}
		r.noteOtherHosts(c)
		if err != nil || r.keys.file == "" {
			return c, err
		}
		if id := r.findWriter(); id != "" {
			kept := keepFor(id + " has taken it over")
			kept.IsTakenOver = true
			return kept, nil
		}
		r.nameRevoked(c)
		r.doubtKeys(ask)
		return r.judgeKeys(ctx, ask, c)
	}
}

// listNeighbours returns the other declared resources for the same account or host.
func (r *resource) listNeighbours() (others []*resource) {
	holder := r.nameHolder()
	for _, id := range slices.Sorted(maps.Keys(r.keyed)) {
		if id != r.id && r.keyed[id].nameHolder() == holder {
			others = append(others, r.keyed[id])
		}
	}
	return others
}

// mapKeys maps the name of each declared key to its options.
func (r *resource) mapKeys() map[string]string {
	options := map[string]string{}
	for _, key := range r.listKeys() {
		options[key.name()] += sshkeys.OptionsOf(key.rest)
	}
	return options
}

// findRival returns an error if another resource revokes or replaces one of r's keys, or declares it with other options.
func (r *resource) findRival() error {
	if r.Absent {
		return nil
	}
	mine := r.mapKeys()
	for _, other := range r.listNeighbours() {
		if r.replacesKeyOf(other) || other.replacesKeyOf(r) {
			return fmt.Errorf("%s declares another key of the same type for this host: list both keys in one resource", other.id)
		}
		theirs := other.mapKeys()
		for _, name := range slices.Sorted(maps.Keys(mine)) {
			switch options, isShared := theirs[name]; {
			case isShared && other.Absent:
				return fmt.Errorf("%s removes the key %s: declare it in only one of them", other.id, name)
			case isShared && options != mine[name]:
				return fmt.Errorf("%s declares the key %s with other options: declare it in only one of them", other.id, name)
			}
		}
	}
	return nil
}

// replacesKeyOf reports whether r's host keys would replace a key of the same algorithm that other declares.
func (r *resource) replacesKeyOf(other *resource) bool {
	if r.Keys != program.HostKeys || r.Absent || other.Absent {
		return false
	}
	mine := r.mapKeys()
	return slices.ContainsFunc(other.listKeys(), func(theirs keyLine) bool {
		_, isShared := mine[theirs.name()]
		isAlike := func(key keyLine) bool { return key.marker+theirs.marker == "" && key.algorithm() == theirs.algorithm() }
		return !isShared && slices.ContainsFunc(r.listKeys(), isAlike)
	})
}

// nameRevoked puts the comments of the removed keys in c.Reason, because a fingerprint does not show whose key it is.
func (r *resource) nameRevoked(c *kit.Change) {
	if r.Keys != program.LoginKeys || c.Action != model.ActionRemove || r.sensitive {
		return
	}
	var names []string
	for _, line := range r.keys.diff {
		if key := r.parseKey(line[1:]); line[0] == '-' {
			names = append(names, strconv.Quote(r.join([]string{cmp.Or(key.comment(), key.name())})))
		}
	}
	if len(names) > 0 && !r.isOfUndo {
		c.Reason = "revokes " + strings.Join(toSet(names), ", ")
	}
}

func (r *resource) noteOtherHosts(c *kit.Change) {
	for _, key := range r.listKeys() {
		if len(key.listHosts()) > 1 && c.Action == model.ActionCreate {
			r.addNotes(&c.Messages, nil,
				fmt.Sprintf("of the names %s, only %s gets the key: declare each name that ssh connects to",
					key.hosts, r.textOf("host")))
		}
	}
}

const notRevoked = "the key is not revoked: "

func keepFor(reason string) *kit.Change {
	return &kit.Change{Keep: reason}
}

// judgeKeys runs the lockout checks on a change to authorized_keys, and makes the new content visible to later resources in
// a plan.
func (r *resource) judgeKeys(ctx context.Context, ask model.Ask, c *kit.Change) (*kit.Change, error) {
	isDue := c.Action != model.NoAction
	if r.Keys != program.LoginKeys || r.Absent && !isDue {
		return c, nil
	}
	name := r.textOf("user")
	file, err := r.env.ReadFile(ask.Planned.State, r.keys.file)
	if err != nil {
		return nil, err
	}
	next := applyDiff(file.Text, r.keys.diff)
	if r.isOfUndo {
		c.Reentries = sshkeys.ListReentries(name, file.Text, next)
	}
	file.Path, file.Text = r.keys.file, next
	verdict, err := r.Logins.Judge(ctx, ask, name, file, r.Absent)
	switch {
	case err != nil:
		return nil, err
	case r.takesCallersKey():
		return keepFor(name + " runs settle, and would lose a key; undo --force takes it all the same"), nil
	case verdict.Refusal == nil || r.isOfUndo:
	case r.id == "":
		return keepFor(verdict.Refusal.Error()), nil
	default:
		return nil, verdict.Refusal
	}
	c.Note(verdict.Notes...)
	c.Warn(verdict.Warnings...)
	c.Unmet = append(c.Unmet, verdict.Unmet...)
	if isDue {
		r.markKeys(c, file, verdict.EndsLogin)
	}
	return c, nil
}

// doubtKeys makes the plan show "may run" if a resource of another type, such as a pruned `line`, first removes a declared
// key.
func (r *resource) doubtKeys(ask model.Ask) {
	if ask.Planned.State == nil || r.Absent {
		return
	}
	file, _ := r.env.ReadFile(ask.Planned.State, r.keys.file) // `get` just read it successfully
	text := applyDiff(file.Text, r.keys.diff)
	if slices.ContainsFunc(r.listKeys(), func(key keyLine) bool { return !strings.Contains(text, sshkeys.KeyOf(key.rest)) }) {
		ask.Planned.State.Distrust(model.PathObject(r.keys.file))
	}
}

// markKeys adds what plans, pruning and undo need for a key change: the file's new content, and whether a login ends.
func (r *resource) markKeys(c *kit.Change, file kit.File, endsLogin bool) {
	c.Leaves = append(c.Leaves, model.Outcome{Object: model.PathObject(file.Path), Content: func() (string, error) { return file.Text, nil }})
	// Like other removals, revoking an orphaned key waits until any resource that may replace it has succeeded.
	c.Closes = r.id == "" && !slices.ContainsFunc(slices.Collect(maps.Values(r.keyed)), func(other *resource) bool {
		isMissing := other.failed || other.keys.isRefused.Load() || !other.keys.hasLooked.Load()
		// If this is the account's last key, any other account's key may be the replacement.
		maySucceed := endsLogin || other.id == r.keys.formerID || other.textOf("user") == r.textOf("user")
		return !other.Absent && isMissing && maySucceed
	})
	for i := 0; c.Reversal != nil && i < len(c.Reversal.Targets); i++ {
		c.Reversal.Targets[i].IsKey, c.Reversal.Targets[i].Revokes = true, endsLogin
	}
}

// takesCallersKey reports whether settle undo would take a key of its caller, who may have no other private key.
func (r *resource) takesCallersKey() bool {
	if !r.isOfUndo || r.keys.isAutomatic || r.keys.isForced {
		return false
	}
	return user.RunsSettle(r.textOf("user")) && slices.ContainsFunc(r.keys.diff, func(line string) bool { return line[0] == '-' })
}

func applyDiff(text string, diff []string) string {
	var next strings.Builder
	for line := range strings.Lines(text) {
		if !slices.Contains(diff, "-"+strings.TrimSpace(line)) {
			next.WriteString(strings.TrimSuffix(line, "\n") + "\n")
		}
	}
	for _, line := range diff {
		if line[0] == '+' {
			next.WriteString(line[1:] + "\n")
		}
	}
	return next.String()
}
