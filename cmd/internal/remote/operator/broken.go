package operator

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests"
)

// AllowBroken lets a command find the hosts of a manifest that has a syntax error under another key.
func (t *Targets) AllowBroken() { t.mayBeBroken = true }

// readHead returns the head of a manifest as far as the command needs it to find the hosts.
func (t *Targets) readHead(src manifests.Source) project.Head {
	if !t.mayBeBroken {
		return project.ReadHead(src)
	}
	if head := project.RecoverHead(src); head.HasHosts {
		return head
	}
	return project.ReadHead(src)
}

// PeekName returns the name of a manifest if that is the same for every host, and else "".
func PeekName(path string) string { return project.RecoverHead(peek(path)).PlainName }

// peekProject returns the names of a manifest that are the same for every host.
func peekProject(path string) wire.Project {
	head := project.RecoverHead(peek(cmp.Or(path, argfiles.DefaultManifest)))
	return wire.Project{Name: head.PlainName, FormerName: head.PlainFormerName, Edition: head.Edition}
}
