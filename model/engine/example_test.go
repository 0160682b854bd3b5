//go:build unix

package engine_test

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources"
)

const exampleManifest = `
resources:
  - exec:
      - build: {command: touch app.bin, creates: app.bin}
      - announce: {command: echo built, subscribe: exec#build, refreshonly: true}
`

// This example loads a manifest, plans it, and applies it twice. It stores no state, so a refresh would not survive a failure.
// For that, lock a store of package providers/journal, and pass its journal and memory to the engine.
func Example() {
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = os.RemoveAll(dir) }()

	for _, act := range []engine.Act{engine.Preview, engine.Apply, engine.Apply} {
		// Each run needs new types and a new load, because types cache what they have read and planned.
		types := resources.Types(resources.World{Environ: os.Environ(), Grace: 10 * time.Second})
		source := manifests.Source{Path: "settle.yaml", Dir: dir, Bytes: []byte(exampleManifest)}
		manifest, problems, _ := manifests.Load(source, types)
		if len(problems) > 0 {
			fmt.Println(problems)
			return
		}
		plan := &model.Plan{Manifest: manifest, Memory: model.Replay(nil)}
		results, err := engine.Run(context.Background(), plan, engine.Options{Act: act, Journal: engine.NoJournal{}, Now: time.Now})
		if err != nil {
			fmt.Println(err)
			return
		}
		for _, result := range results {
			fmt.Println(result.ID, result.Status)
		}
	}
	// Output:
	// exec#build would_run
	// exec#announce would_refresh
	// exec#build changed
	// exec#announce changed
	// exec#build stable
	// exec#announce stable
}
