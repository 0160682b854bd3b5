//go:build unix

// Program applies a manifest through the public packages, as another Go program would. .ci/promises runs it.
//
// It uses only the names of 0.9, and fills in the structs itself. So each function field that a later release has added is
// nil, and a call without a test for nil makes this program panic.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/exec"
	"github.com/settle-cm/settle/resources/file"
)

const manifest = `edition: 3
resources:
  - exec:
      - build: {command: sh build, inputs: source, generates: "out*"}
  - file:
      - link: {path: link, ensure: link, target: source}
`

// steps has the script that runs before each apply, and the statuses that 0.9 gives.
var steps = []struct{ script, want string }{
	{"echo 1 | tee source >link; echo 'test -e out || tee out <source >out2' >build", "[changed changed]"},
	{":", "[stable stable]"},
	{"echo damaged >out", "[failed stable]"},
	{"cp source out; rm out2", "[failed stable]"},
	{"echo 'cp source out; rm source' >build; echo 2 >source", "[changed stable]"},
	{"echo 'cp source out; echo 4 >source' >build; echo 3 >source", "[changed stable]"},
}

// journal keeps the records in memory.
type journal struct{ records []model.Record }

// Append implements engine.Journal.
func (j *journal) Append(records []model.Record, _ bool) error {
	j.records = append(j.records, records...)
	return nil
}

// newTypes returns exec and file with the fields that 0.9 needs.
func newTypes(memory *inputs.Memory) []model.Type {
	find := func(ctx context.Context, q exec.InputQuery) (exec.InputFiles, error) {
		f, err := memory.Find(ctx, inputs.Query{
			ID: q.ID, Dir: q.Dir, Patterns: q.Patterns, Except: q.Except, Key: q.Key,
			Exclude: q.Exclude, Outputs: q.Outputs, WithHidden: q.WithHidden, AreOutputs: q.AreOutputs,
		})
		return exec.InputFiles{
			Sum: f.Sum, Compared: f.Compared, Changes: f.Changes, More: f.More, Unmatched: f.Unmatched, Reread: f.Reread,
			Remember: f.Remember, ListPaths: f.ListPaths, ListDiffering: f.ListDiffering,
		}, err
	}
	key := func(bool) []byte { return []byte("key") }
	commands := exec.Options{
		Run: proc.Run, LookPath: proc.LookPath, Join: posix.Join, Posix: exec.Provider{Argv: posix.Argv, Warnings: posix.Warnings},
		Commands: exec.NewCommands(exec.Inherited{Environ: os.Environ(), Grace: time.Second}),
		Inputs: exec.Inputs{
			Find: find, Key: key, HasState: true,
			IsPattern: inputs.IsPattern, IsValid: inputs.IsValid, Base: inputs.Base, Match: inputs.Match,
		},
	}
	return []model.Type{exec.Type(commands), file.Type(file.Options{Disk: files.Disk(), Key: key, BackupDir: "backup/run"})}
}

// apply applies the manifest in dir, and returns the status of each resource.
func apply(ctx context.Context, dir, run string, memory *inputs.Memory, j *journal) (statuses []model.Status, err error) {
	m, problems, _ := manifests.Load(manifests.Source{Path: "settle.yaml", Dir: dir, Bytes: []byte(manifest)}, newTypes(memory))
	if len(problems) > 0 {
		return nil, problems
	}
	options := engine.Options{Act: engine.Apply, Journal: j, Now: time.Now, RemembersState: true}
	plan := &model.Plan{Run: run, Manifest: m, Memory: model.Replay(slices.Clone(j.records))}
	results, err := engine.Run(ctx, plan, options)
	for i := range results {
		statuses = append(statuses, results[i].Status)
	}
	return statuses, err
}

// main runs the steps in the current directory, which has to be empty.
func main() {
	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background() //nolint:forbidigo // this is a main function
	memory, j := &inputs.Memory{}, &journal{}
	for i, step := range steps {
		script := model.Command{Argv: []string{"/bin/sh", "-ec", step.script}, Dir: dir, Env: os.Environ()}
		if exit, err := proc.Run(ctx, script); err != nil || exit.Code != 0 {
			log.Fatalf("%s: %v %s", step.script, err, exit.Output)
		}
		statuses, err := apply(ctx, dir, fmt.Sprint("run", i), memory, j)
		if got := fmt.Sprint(statuses); err != nil || got != step.want {
			log.Fatalf("after %q: got %s, want %s (error: %v)", step.script, got, step.want, err)
		}
	}
}
