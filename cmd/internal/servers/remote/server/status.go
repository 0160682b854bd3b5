package server

import "os"

// IsOutOfService reports whether a rollout's `after` hook is still pending on this host for the named manifest. "" means
// the manifest that the controller sent.
func (g *Guest) IsOutOfService(manifest string) bool {
	name := g.Site.Name
	if manifest != "" {
		name = findSite(g.login.home, manifest, g.Project.FormerName)
	}
	_, err := os.Stat(g.drainedFileOf(name))
	return err == nil
}
