package server

import "os"

// IsOutOfService reports whether the command after of a rollout is owed to this host, for the manifest
// of a name. "" stands for the manifest that the operator has sent.
func (g *Guest) IsOutOfService(manifest string) bool {
	name := g.Site.Name
	if manifest != "" {
		name = findSite(g.login.home, manifest, g.Project.FormerName)
	}
	_, err := os.Stat(g.drainedFileOf(name))
	return err == nil
}
