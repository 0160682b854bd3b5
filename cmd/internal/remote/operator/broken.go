package operator

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/run/argfiles"
	"github.com/settle-cm/settle/manifests"
)

// AllowBroken lets a command find the hosts of a manifest that has a syntax error under another key.
func (t *Targets) AllowBroken() { t.mayBeBroken = true }

// peek returns a manifest as far as the command needs it to find the hosts.
func (t *Targets) peek(path string) manifests.Source {
	src := peek(path)
	if t.mayBeBroken && !site.ReadHead(src).HasHosts {
		head := src
		head.Bytes = argfiles.KeepKeys(src.Bytes, "edition", "hosts")
		if site.ReadHead(head).HasHosts {
			return head
		}
	}
	return src
}

// PeekName returns the name of a manifest if that is the same for every host, and else "".
func PeekName(path string) string {
	name, _ := argfiles.ReadPlainName(peek(path).Bytes)
	return name
}

// peekProject returns the names of a manifest that are the same for every host.
func peekProject(path string) wire.Project {
	src := peek(cmp.Or(path, argfiles.DefaultManifest))
	name, _ := argfiles.ReadPlainName(src.Bytes)
	src.Bytes, src.Path = argfiles.KeepKeys(src.Bytes, "edition", "renamed_from"), ""
	return wire.Project{Name: name, FormerName: argfiles.ReadPlainFormerName(src.Bytes), Edition: site.ReadHead(src).Edition}
}
