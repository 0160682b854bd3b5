// Package provision is the resource type that lets a site's own program, the
// helper, decide how a Choria server is configured. It checks the whole reply of
// the helper before it writes the first file, and writes only files that differ.
//
// Package contract defines the exchange with the helper. Functions that touch the
// machine come in with Options.
//
// The files in the order of the work: decode (the declared server), run (Check and
// Run), exchange (material and inventory to a verdict), targets (the reply as files),
// files (their comparison and replacement), commands (on_shutdown and on_upgrade).
// For helper_on: controller, delegation decodes it, host sends the request, controller
// answers it, and admit checks it.
package provision

import (
	"github.com/settle-cm/settle/model"
)

// Type returns the provision type.
func Type(opts Options) model.Type {
	w := &world{Options: opts}
	opts.Caches.Add(func() { w.gathered.Inventory = nil })
	return model.Type{
		Name:    "provision",
		Meaning: "a Choria server that a helper program configures",
		Example: `- web1.example.net:
    helper: /usr/local/bin/helper --site london`,
		Properties: properties,
		Decode:     w.decode,
	}
}

// About describes the resource without looking at the machine.
// The journal records the start and the end of every provision that acts, even one without subscribers.
func (s *server) About() model.About {
	about := model.About{
		Creates: s.creates, MayChange: true, Journaled: true, KeepsState: true,
		Shown: model.Display{Command: s.text, Surroundings: s.surroundings, Environ: s.env},
	}
	if s.runsHelperHere() {
		about.Shown.Cwd, about.Files.Inputs = s.base.Dir, s.base.FilesOf(s.helper)
	}
	if s.place == onOwnController && s.w.StateDir != "" { // binds a saved plan, which needs the state
		about.Files.Sources = s.listHelperFiles()
	}
	return about
}
