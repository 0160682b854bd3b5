package main

import (
	"context"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/manifests"
)

// taskManifest is the manifest of settle task.
type taskManifest struct {
	path string
	// namespace is set if the manifest includes the nearest settle.yaml with a name. The typed names then start in that namespace,
	// so that a package's tasks have one state, wherever they are called.
	namespace string
}

// findManifest returns the manifest of settle task. file is the value of --file.
func findManifest(file string) (taskManifest, error) {
	if file != "" {
		return taskManifest{path: file}, nil
	}
	nearest, outer, err := argfiles.FindNearest()
	found := taskManifest{path: nearest}
	if err != nil || len(outer) == 0 {
		return found, err
	}
	absolute, err := filepath.Abs(nearest)
	for _, path := range outer {
		if namespace := findNamespace(path, absolute); namespace != "" {
			found = taskManifest{path, namespace}
		}
	}
	return found, err
}

// findIncludingManifest returns the manifest that has the state of the tasks in ./settle.yaml, if that is another manifest.
// Otherwise it returns "".
func findIncludingManifest() string {
	if !isRegularFile(argfiles.DefaultManifest) {
		return ""
	}
	if found, err := findManifest(""); err == nil && found.namespace != "" {
		return found.path
	}
	return ""
}

// findNamespace returns the namespace that the manifest at path gives to the file included, or "".
func findNamespace(path, included string) string {
	if !isRegularFile(path) {
		return ""
	}
	src, _, err := argfiles.ReadManifest(context.Background(), path, nil)
	if err != nil {
		return ""
	}
	if namespace := manifests.FindNamespace(src, included); namespace != "" && !isForOtherHosts(path) {
		return namespace
	}
	return ""
}

// isForOtherHosts reports whether the manifest at path has the key hosts.
func isForOtherHosts(path string) bool {
	var hosts operator.Targets
	return hosts.Resolve(path) != nil || hosts.IsRemote()
}
