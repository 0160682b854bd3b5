package exec

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/envname"
	"github.com/settle-cm/settle/resources/internal/check"
)

// dotenvKey is the key of attributeRecord.Implied for all values under `dotenv`. noDotenv is its digest if there are none.
// It is not stored, so that the first variable runs a build that an earlier release has recorded.
const (
	dotenvKey = "dotenv"
	noDotenv  = "none"
)

// addDotenv sets the variables under the key `dotenv` that e lacks.
func (e *environ) addDotenv(d *model.Dotenv) {
	for _, pair := range d.ListEnviron() {
		name, _, _ := strings.Cut(pair, "=")
		if at, isSet := e.find(name); !isSet {
			*e = slices.Insert(*e, at, pair)
		}
	}
}

// readDotenv returns all values under `dotenv` as one implied input, for a task with `generates`: a bundler reads variables
// that the shell text does not name. A command under `resources` may be a seed with a stamp file, which must not repeat.
func (c *command) readDotenv(key []byte, who account) []impliedInput {
	if !c.base.IsTask || !c.inputs.hasOutputs() {
		return nil
	}
	in := impliedInput{key: dotenvKey, digest: noDotenv, reason: "a value under dotenv changed"}
	if c.base.Dotenv == nil {
		return []impliedInput{in}
	}
	env, _ := c.environment(who, "", "")
	var texts []string
	for _, pair := range c.base.Dotenv.Environ {
		name, _, _ := strings.Cut(pair, "=")
		if at, isSet := environ(env).find(name); isSet && !c.isSetElsewhere(name) {
			texts = append(texts, env[at])
		}
	}
	if texts != nil {
		in.digest = sumTexts(key, texts)
	}
	return []impliedInput{in}
}

// isSetElsewhere reports whether a variable belongs to the user's session, is excluded under `inputs`, or is under `environment`,
// which has its own digest.
func (c *command) isSetElsewhere(name string) bool {
	return envname.IsOfSession(name) || slices.Contains(c.inputs.excludedVariables, name) ||
		slices.ContainsFunc(c.env, func(p pair) bool { return p.key == name })
}

// listDotenvPaths returns the paths that a stored command needs.
func (c *command) listDotenvPaths() (paths []string) {
	for _, path := range c.base.Dotenv.ListPaths() {
		paths = append(paths, c.settled(path))
	}
	return paths
}

// withStoredDotenv returns a restored command with the present values of its files.
func (c *command) withStoredDotenv(ctx context.Context, paths []string) (*command, error) {
	if len(paths) == 0 || c.w.ReadDotenv == nil {
		return c, nil
	}
	environ, err := c.w.ReadDotenv(ctx, paths)
	next := *c
	next.base.Dotenv = &model.Dotenv{Paths: paths, Environ: environ}
	return &next, err
}

// Run runs the rollback command with the present values under `dotenv`.
func (s undoStep) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	c, err := s.withStoredDotenv(ctx, s.dotenvPaths)
	if err != nil {
		return model.Effect{}, err
	}
	return c.Run(ctx, stage)
}

// ListStoredDotenv returns the files under `dotenv` of a stored rollback command (model.UndoTarget.Detail).
func ListStoredDotenv(detail string) []string {
	var s stored
	if json.Unmarshal([]byte(detail), &s) != nil {
		return nil
	}
	return s.Dotenv
}

// ListCheckDotenv returns the files under `dotenv` of a stored health check (model.Question.Form).
func ListCheckDotenv(form []byte) []string { return check.ListDotenv(form) }
