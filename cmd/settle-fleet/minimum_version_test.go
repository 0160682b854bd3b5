//go:build linux

package main

import "testing"

func TestEdition2WaitsForItsMachines(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	w.install("old", []byte("#!/bin/sh\necho '{\"version\": \"0.2.0\"}'\n"))
	w.sh("echo 'settle: " + w.path("old") + "' >>web2/fleet.yaml")
	w.round("web1")
	w.round("web2")
	w.write("site/settle.yaml", "edition: 2\n"+siteManifest)
	w.says("publish site --name web --sign key", exitInvalid, "these machines report an older version: web2 (0.2.0);")
	w.says("publish site --name other --sign key", 0, "published other@1")

	w.sh("sed -i '$d' web2/fleet.yaml")
	w.round("web2")
	w.says("publish site --name web --sign key", 0, "published web@2")
	w.says("releases web -o json", 0, "=0.3")
}

func TestEdition3WaitsForItsMachines(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	w.install("old", []byte("#!/bin/sh\necho '{\"version\": \"0.3.0\"}'\n"))
	w.sh("echo 'settle: " + w.path("old") + "' >>web2/fleet.yaml")
	w.round("web1")
	w.round("web2")
	const refusal = "edition 3 needs settle >=0.4, and these machines report an older version: web2 (0.3.0);"
	w.write("site/settle.yaml", "edition: 3\n"+siteManifest)
	w.says("publish site --name web --sign key", exitInvalid, refusal)

	w.write("site/settle.yaml", "edition: 2\n"+siteManifest)
	w.sh("mkdir -p site/types/base")
	w.write("site/types/base/type.yaml", "edition: 3\nresources: []\n")
	w.says("publish site --name web --sign key", exitInvalid, refusal)
	w.write("site/types/base/type.yaml", "edition: 2\nresources: []\n")
	w.says("publish site --name web --sign key", 0, "published web@2")

	w.sh("sed -i '$d' web2/fleet.yaml")
	w.round("web2")
	w.write("site/settle.yaml", "edition: 3\n"+siteManifest)
	w.says("publish site --name web --sign key", 0, "published web@3")
	w.says("releases web -o json", 0, "=0.4")
}
