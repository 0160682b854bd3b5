package operator

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
)

// AllowBroken lets a command read `hosts` from a manifest that has a syntax error elsewhere.
func (t *Targets) AllowBroken() { t.mayBeBroken = true }

// readHead reads the top-level manifest keys that are needed to find the hosts.
func (t *Targets) readHead(src manifests.Source) project.Head {
	if !t.mayBeBroken {
		return project.ReadHead(src)
	}
	if head := project.RecoverHead(src); head.HasHosts {
		return head
	}
	return project.ReadHead(src)
}

// PeekName returns the manifest's `name` if it is the same for every host, and otherwise "".
func PeekName(path string) string { return project.RecoverHead(peek(path)).PlainName }

// peekProject returns the manifest's current and previous names if they are literals.
func peekProject(path string) wire.Project {
	head := project.RecoverHead(peek(cmp.Or(path, argfiles.DefaultManifest)))
	return wire.Project{Name: head.PlainName, FormerName: head.PlainFormerName}
}
