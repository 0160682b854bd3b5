package hosts

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// find returns the host's highest-precedence definition of a variable, and its layer.
func (h *Host) find(name string) (*Variable, *Layer) {
	for _, l := range slices.Backward(h.Layers) {
		if v := l.find(name); v != nil {
			return v, l
		}
	}
	return nil, nil
}

// Names returns the sorted names of the host's variables.
func (h *Host) Names() (names []string) {
	for _, l := range h.Layers {
		for _, v := range l.Variables() {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Values is a set of variables to send to a host.
type Values struct {
	Path      string
	Text      []byte // YAML map with the line numbers of Path; nil means the whole file
	IsAnsible bool
}

var identifier = model.Pattern(`[A-Za-z_]\w*`)

// ListValues returns the variables to send to the host, lowest precedence first. An Ansible variable is included only if
// isUsed accepts it or an included variable's template mentions it.
func (h *Host) ListValues(isUsed func(name string) bool) (list []Values) {
	used := h.findUsed(isUsed)
	for _, l := range h.Layers {
		switch {
		case l.IsAnsible && l.Locked() != nil && !l.IsSpared():
		case l.IsEncrypted(), l.IsVault(), l.IsFile && !l.IsAnsible:
			list = append(list, Values{Path: l.Path, IsAnsible: l.IsAnsible})
		default:
			variables := l.Variables()
			for i := 0; i < len(variables); { // one Values per file: a host may appear in several inventories
				path, m := variables[i].Pos.File, &yaml.Node{Kind: yaml.MappingNode}
				for ; i < len(variables) && variables[i].Pos.File == path; i++ {
					if v := &variables[i]; !l.IsAnsible || used[v] {
						m.Content = append(m.Content, v.key, v.node)
					}
				}
				if len(m.Content) > 0 {
					list = append(list, Values{path, cutOut(m), l.IsAnsible})
				}
			}
		}
	}
	return list
}

func (h *Host) findUsed(isUsed func(name string) bool) map[*Variable]bool {
	used := map[*Variable]bool{}
	for queue := slices.DeleteFunc(h.Names(), func(name string) bool { return !isUsed(name) }); len(queue) > 0; queue = queue[1:] {
		for _, v := range h.findParts(queue[0]) {
			if used[v] {
				continue
			}
			used[v] = true
			hasNode(v.node, func(n *yaml.Node) bool {
				if isTemplate(n) {
					queue = append(queue, identifier().FindAllString(n.Value, -1)...)
				}
				return false
			})
		}
	}
	return used
}

func isTemplate(n *yaml.Node) bool { return ansiblecfg.IsTemplate(n.Value) }

// Reader evaluates and caches host variables. It is not safe for concurrent use.
type Reader struct {
	// Withhold, if not nil, returns the reason why a host's variable must not be read, or "" to allow it. For isClosed, see
	// manifests.InventoryValue.
	Withhold func(h *Host, name string) (reason string, isClosed bool)
	// Dir and ReadShared are as in manifests.Inventory.
	Dir        string
	ReadShared func(path string) ([]byte, error)

	inv   *Inventory
	known map[[2]string]manifests.InventoryValue // cache, by host id and variable name

	secretReads int                // number of vault values read so far
	isSecret    map[[2]string]bool // marks the entries of known that came from a vault
	hasSpared   bool               // a value is unknown because this command skipped a vault password

	// env looks up the controller's environment. It is set only in readers of connection variables, such as logins, because
	// hosts can request any other variable.
	env    func(name string) (text string, isSet bool)
	logins *Reader
}

// NewReader returns a Reader for all hosts in the inventory.
func (inv *Inventory) NewReader() *Reader {
	return &Reader{inv: inv, known: map[[2]string]manifests.InventoryValue{}, isSecret: map[[2]string]bool{}}
}

// Values returns the value of the named variable for each host id.
func (r *Reader) Values(name string, hosts []string) []manifests.InventoryValue {
	values := make([]manifests.InventoryValue, len(hosts))
	for i, id := range hosts {
		if h := r.inv.byID[id]; h != nil {
			values[i] = r.read(h, name)
		}
	}
	return values
}

// loginPart matches the connection variables that a manifest can read.
var loginPart = model.Pattern(`^ansible_(ssh_)?(host|user|port)$`)

func (r *Reader) read(h *Host, name string) manifests.InventoryValue {
	if r.env == nil && loginPart().MatchString(name) {
		if r.logins == nil {
			r.logins = r.inv.NewReader()
			r.logins.Withhold, r.logins.env = r.Withhold, os.LookupEnv
		}
		return r.logins.read(h, name)
	}
	key := [2]string{h.ID, name}
	if _, ok := r.known[key]; !ok {
		r.known[key] = manifests.InventoryValue{Problem: name + " depends on itself"}
		before := r.secretReads
		r.known[key] = r.compute(h, name)
		r.isSecret[key] = r.secretReads > before
	}
	if r.isSecret[key] {
		r.secretReads++
	}
	return r.known[key]
}

func valueOf[T string | []string](v T) manifests.InventoryValue {
	text, _ := json.Marshal(v) // cannot fail for strings
	return manifests.InventoryValue{YAML: string(text)}
}

func (r *Reader) compute(h *Host, name string) manifests.InventoryValue {
	switch short, _, _ := strings.Cut(h.ID, "."); name {
	case "inventory_hostname":
		return valueOf(h.ID)
	case "inventory_hostname_short":
		return valueOf(short)
	case "group_names":
		return valueOf(slices.Sorted(slices.Values(h.Groups[1:])))
	case "inventory_dir":
		if len(r.inv.options.VarsDirs) > 0 {
			dir, _ := filepath.Abs(filepath.Dir(h.Pos.File))
			return valueOf(dir)
		}
	case "playbook_dir":
		if dirs := r.inv.options.VarsDirs; len(dirs) > 0 {
			dir, _ := filepath.Abs(dirs[len(dirs)-1])
			return valueOf(dir)
		}
	case manifests.InventoryAddress:
		return cmp.Or(r.read(h, "ansible_ssh_host"), r.read(h, "ansible_host"), valueOf(h.Address))
	}
	return r.readVariable(h, name)
}

func (r *Reader) readVariable(h *Host, name string) manifests.InventoryValue {
	if r.Withhold != nil {
		if reason, isClosed := r.Withhold(h, name); reason != "" {
			return manifests.InventoryValue{Problem: fmt.Sprintf("%s of %s %s", name, h.ID, reason), IsClosed: isClosed && h.findDamage() == nil}
		}
	}
	if err := h.findDamage(); err != nil {
		return manifests.InventoryValue{Problem: err.Error()}
	}
	v, layer := h.findMerged(name)
	if closed := r.findClosedAbove(h, name, layer); closed != nil {
		return manifests.InventoryValue{Problem: fmt.Sprintf("%s of %s may be in %s, but %s", name, h.ID, closed.Path, model.AdviceOf(closed.Locked())), IsClosed: v == nil}
	}
	if v == nil {
		return r.readLogin(h, name)
	}
	n, err := r.reveal(h, v)
	switch {
	case err != nil:
		return manifests.InventoryValue{Problem: fmt.Sprintf("%s of %s (%s:%d): %s", name, h.ID, v.Pos.File, v.Pos.Line, model.AdviceOf(err))}
	case !layer.IsAnsible || !hasNode(n, func(n *yaml.Node) bool { return isTemplate(n) || n.Style&yaml.TaggedStyle != 0 }):
		return manifests.InventoryValue{YAML: inline(n)}
	}
	rendered, err := manifests.RenderInventoryValue(r.inv.options.Ansible, n, &manifests.Inventory{Name: h.ID, Values: r.Values, Env: r.env, Dir: r.Dir, ReadShared: r.ReadShared, Groups: func() []manifests.InventoryGroup { return r.inv.Groups }})
	if err != nil {
		r.hasSpared = r.hasSpared || errors.As(err, new(manifests.InventoryUndefined)) && slices.ContainsFunc(h.Layers, (*Layer).IsSpared)
		return manifests.InventoryValue{Problem: fmt.Sprintf("%s of %s (%s:%d): %v", name, h.ID, v.Pos.File, v.Pos.Line, err)}
	}
	return rendered
}

// readLogin derives ansible_host, ansible_user or ansible_port from the host's Login or ansible.cfg, if no variable sets
// it.
func (r *Reader) readLogin(h *Host, name string) manifests.InventoryValue {
	switch {
	case name == "ansible_host" && (!r.inv.IsAnsible || h.Address != h.ID):
		return valueOf(h.Address)
	case (name == "ansible_user" || name == "ansible_port") && r.inv.setting(name).Text != "":
		return r.readSetting(h, name)
	case name == "ansible_user" && h.User != "":
		return valueOf(h.User)
	case name == "ansible_port":
		return manifests.InventoryValue{YAML: h.Port}
	}
	return manifests.InventoryValue{}
}

// findDamage returns the error of the host's first unreadable or invalid Ansible variable file, or nil.
func (h *Host) findDamage() error {
	for _, l := range h.Layers {
		if l.load().err != nil && l.IsAnsible {
			return l.err
		}
	}
	return nil
}

// CheckValues returns an error if one of the host's Ansible variable files cannot be read or decrypted. Other variable
// files are checked when the manifest is loaded.
func (h *Host) CheckValues() error {
	for _, l := range h.Layers {
		switch {
		case !l.IsAnsible:
		case l.Locked() != nil:
			return fmt.Errorf("%s: %s", l.Path, model.AdviceOf(l.Locked()))
		case l.load().err != nil:
			return l.err
		}
	}
	return nil
}
