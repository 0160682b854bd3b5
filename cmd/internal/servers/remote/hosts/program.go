package hosts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// IsProgram reports whether f is an inventory script. It must be executable and start with #!, because some file systems
// mark every file executable.
func (f File) IsProgram() bool {
	info, err := os.Stat(f.Path)
	return err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0 && bytes.HasPrefix(f.Data, []byte("#!"))
}

// Run runs the inventory script with --list and returns a File with its output.
func (f File) Run(ctx context.Context) (File, error) {
	call := func(args ...string) ([]byte, error) { return callProgram(ctx, f.Path, args) }
	data, err := call("--list")
	return File{Path: f.Path, Data: data, call: call}, err
}

func callProgram(ctx context.Context, path string, args []string) ([]byte, error) {
	abs, err := filepath.Abs(path) // exec would look up a bare name in PATH
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, abs, args...)
	cmd.WaitDelay = time.Second
	out, err := bounded.Output(cmd)
	out = bytes.TrimSpace(out)
	switch failed, hasFailed := errors.AsType[*exec.ExitError](err); {
	case hasFailed:
		err = errors.New(strings.TrimSuffix(fmt.Sprintf("%v: %s", err, bytes.TrimSpace(failed.Stderr)), ": "))
	case errors.Is(err, fs.ErrNotExist):
		err = errors.New("the interpreter after #! does not exist")
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		err = model.WithoutPath(err)
	case len(out) == 0 && args[0] == "--host":
		return []byte("{}"), nil
	case !json.Valid(out) || out[0] != '{':
		err = errors.New("the output is not a JSON object; print messages to standard error")
	default:
		return out, nil
	}
	return nil, fmt.Errorf("run it with %s: %w", strings.Join(args, " "), err)
}

// readListing reads the JSON output of an inventory script or of ansible-inventory --list. call is nil if the JSON came
// from a file.
func (r yamlReader) readListing(call func(args ...string) ([]byte, error)) error {
	r.isAnsible = true
	var listed []*node
	restoreTags(r.file.Root)
	for key, under := range parse.Pairs(r.file.Root) {
		if key.Value == "_meta" {
			continue
		}
		group := r.define(r.file.Pos(key), key.Value)
		before := len(group.members)
		if err := r.readListedGroup(under, group); err != nil {
			return err
		}
		listed = append(listed, group.members[before:]...)
	}
	var hostvars *yaml.Node
	if meta := parse.Lookup(r.file.Root, "_meta"); meta != nil {
		hostvars = parse.Lookup(meta, "hostvars")
	}
	if hostvars == nil && call != nil {
		return r.askHosts(listed, call)
	}
	for key, under := range parse.Pairs(cmp.Or(hostvars, &yaml.Node{})) {
		if host := r.byName[[2]string{"host", key.Value}]; host != nil {
			if err := r.readAnsibleVars(under, host); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r yamlReader) readListedGroup(n *yaml.Node, group *node) error {
	if n.Kind != yaml.MappingNode {
		return r.readHosts(n, group)
	}
	for key, under := range parse.Pairs(n) {
		var err error
		switch key.Value {
		case "hosts":
			err = r.readHosts(under, group)
		case "vars":
			err = r.readAnsibleVars(under, group)
		case "children":
			err = r.readChildren(under, group)
		}
		if err != nil {
			return err
		}
	}
	for _, child := range group.children { // Ansible lists an empty group only as a child
		child.isDefined = true
	}
	if parse.Lookup(n, "hosts") == nil && parse.Lookup(n, "vars") == nil && parse.Lookup(n, "children") == nil {
		return r.checkKeys(n, []string{"hosts", "children", "vars"})
	}
	return nil
}

// askHosts runs the inventory script with --host for each host. This is needed if the --list output has no _meta.hostvars.
func (r yamlReader) askHosts(listed []*node, call func(args ...string) ([]byte, error)) error {
	isAsked := map[*node]bool{}
	for _, host := range listed {
		if isAsked[host] {
			continue
		}
		isAsked[host] = true
		out, err := call("--host", host.name)
		if err != nil {
			return refuse(model.Pos{File: r.file.Path}, err.Error(), "or print _meta.hostvars with --list")
		}
		variables, err := ListVariables(r.file.Path, out)
		if err != nil {
			return err
		}
		for _, v := range variables {
			restoreTags(v.node)
			_ = host.set(v) // set can fail only for groups
		}
	}
	return nil
}

// restoreTags converts Ansible's JSON forms {"__ansible_vault": …} and {"__ansible_unsafe": …} back to the tags !vault
// and !unsafe.
func restoreTags(n *yaml.Node) {
	if n.Kind == yaml.MappingNode && len(n.Content) == 2 {
		if tag, ok := strings.CutPrefix(n.Content[0].Value, "__ansible_"); ok && (tag == "vault" || tag == "unsafe") {
			*n = *n.Content[1]
			n.Tag, n.Style = "!"+tag, n.Style|yaml.TaggedStyle
		}
	}
	for _, child := range n.Content {
		restoreTags(child)
	}
}
