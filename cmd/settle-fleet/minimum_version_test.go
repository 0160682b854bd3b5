//go:build linux

package main

import "testing"

func TestAReleaseWaitsForOlderMachines(t *testing.T) {
	t.Parallel()
	w := newEmptyWorld(t)
	w.write("site/settle.yaml", "edition: 3\n"+siteManifest)
	w.begin("", w.join("web1")+w.join("web2"))
	w.sh("echo 'settle: " + w.path("other") + "' >>web2/fleet.yaml")
	report := func(version string) {
		w.install("other", []byte("#!/bin/sh\necho '{\"version\": \""+version+"\"}'\n"))
		w.try("agent", "--once", "--config", "web2/fleet.yaml") // it reports its version even if it refuses the release
	}
	const publish = "publish site --name web --sign key"
	w.round("web1")

	report("0.11.0")
	w.says(publish, exitInvalid, "the release needs settle >=0.12, and these machines report an older version: web2 (0.11.0); upgrade settle")
	w.says("machines", 0, "web@1 needs settle >=0.12, and this is settle 0.11.0: update settle first")
	w.says("publish site --name other --sign key", 0, "published other@1")

	report("0.12.0-dev")
	w.says(publish, 0, "published web@2")
	w.says("releases web -o json", 0, "=0.12")
}
