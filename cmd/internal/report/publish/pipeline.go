package publish

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ci"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/model"
)

// DetectCI returns the system that runs the pipeline: the value of --ci, or with
// auto the system whose environment variables are set.
func DetectCI(flag string) string {
	if flag != "auto" {
		return flag
	}
	return cmp.Or(ci.Detect(os.Getenv).Format, "none")
}

// IsCI reports whether the log is that of a CI job, for a value of --ci.
func IsCI(flag string) bool {
	return DetectCI(flag) != "none" || flag == "auto" && ci.Detect(os.Getenv).IsJob
}

// The variables in which GitHub names the files that a step appends to.
const (
	summaryVariable = "GITHUB_STEP_SUMMARY"
	outputVariable  = "GITHUB_OUTPUT"
)

// PipelineFiles returns the files that a publisher appends to, for a value of --ci.
// A file that the pipeline does not name is "".
func PipelineFiles(flag string) []string {
	if DetectCI(flag) != "github" {
		return nil
	}
	return []string{os.Getenv(summaryVariable), os.Getenv(outputVariable)}
}

// Pipeline is the CI system around this process, if there is one. It gets
// annotations, masks and summaries in the form that it understands.
type Pipeline struct {
	console *terminal.Console
	system  string
}

// NewPipeline returns the pipeline for a value of --ci. From here on commands in
// the output of others are fenced off.
func NewPipeline(flag string, c *terminal.Console) *Pipeline {
	p := &Pipeline{console: c, system: DetectCI(flag)}
	if p.system == "github" {
		c.SetFence(render.Fence("settle-" + rand.Text()))
	}
	return p
}

// HideSecrets asks the pipeline to hide values in its log.
func (p *Pipeline) HideSecrets(values []string) {
	if p.system == "github" {
		p.console.WriteMasks(render.MaskCommands(values))
	}
}

// EscapeText changes lines of a text that the pipeline would read as commands.
func (p *Pipeline) EscapeText(text []byte) []byte {
	if p.system == "github" {
		return render.EscapeCommands(text)
	}
	return text
}

// EscapeJSON does the same to JSON, without changing its value.
func (p *Pipeline) EscapeJSON(doc []byte) []byte {
	if p.system == "github" {
		return render.EscapeCommandsJSON(doc)
	}
	return doc
}

// end writes GitHub's annotations and job summary, after all manifests have run. If isOnStdout is set, the text report is on
// standard output, and print appends the annotations to it. Otherwise they go to standard error. They also go there if
// settle has written stop-commands lines: the runner reads the two streams in any order, and could still ignore commands.
func (p *Pipeline) end(reports []model.Report, summary func() []byte, isOnStdout bool, print func([]byte)) {
	if p.system != "github" {
		return
	}
	p.console.WriteCommand(nil)
	if isOnStdout && !p.console.HasFenced() {
		p.annotate(reports, print)
	} else {
		p.annotate(reports, p.console.WriteCommand)
	}
	if err := appendTo(summaryVariable, summary()); err != nil {
		p.console.PrintError(err.Error()) // only people read it, so the run ends as before
	}
}

// writeOutputs writes the outputs that later steps read.
func (p *Pipeline) writeOutputs(reports []model.Report) error {
	if p.system != "github" {
		return nil
	}
	return appendTo(outputVariable, render.Outputs(reports))
}

// Annotate makes the pipeline show failures beside the lines of the manifests.
func (p *Pipeline) Annotate(reports []model.Report) { p.annotate(reports, p.console.WriteCommand) }

func (p *Pipeline) annotate(reports []model.Report, write func([]byte)) {
	if p.system == "github" {
		write(render.Annotations(reports, pathInWorkspace))
	}
}

// appendTo appends to the file that the pipeline names in a variable.
func appendTo(variable string, text []byte) error {
	path := os.Getenv(variable)
	if path == "" {
		return nil
	}
	file, err := openToAppend(path)
	if err == nil {
		_, err = file.Write(text)
		err = cmp.Or(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("write $%s: %w", variable, err)
	}
	return nil
}

// pathInWorkspace returns a path relative to the top of the repository.
func pathInWorkspace(file string) string {
	root := os.Getenv("GITHUB_WORKSPACE")
	path, err := filepath.Abs(file)
	if root == "" || err != nil {
		return file
	}
	for _, resolve := range []func(string) (string, error){cleanPath, filepath.EvalSymlinks} {
		from, err := resolve(root)
		to, err2 := resolve(path)
		if err != nil || err2 != nil {
			continue
		}
		if rel, err := filepath.Rel(from, to); err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator)) {
			return filepath.ToSlash(rel)
		}
	}
	return file
}

func cleanPath(path string) (string, error) { return filepath.Clean(path), nil }
