package exec

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// fileList is the decoded value of `inputs` or `generates`. Relative items start at the command's directory.
type fileList struct {
	patterns []string // and paths
	excluded []string // the items that begin with !, without it
}

// decodeList validates the items of `inputs` or `generates`.
func (i *inputs) decodeList(b *model.Body, property string) (list fileList) {
	refuseEmptyList(b, property, "a path")
	items := b.Each(property)
	for _, v := range items {
		switch text, isExcluded := strings.CutPrefix(v.Text, "!"); {
		case text == "":
			b.RefuseAt(v.Pos, property, "the path is empty", "")
		case i.IsPattern(text) && !i.IsValid(text):
			b.RefuseAt(v.Pos, property, fmt.Sprintf("%q is not a valid pattern", v.Text), `write \ before a character that stands for itself`)
		case isExcluded:
			list.excluded = append(list.excluded, text)
		default:
			list.patterns = append(list.patterns, text)
		}
	}
	if len(items) > 0 && len(list.excluded) == len(items) {
		b.Refuse(property, "the list has only exclusions", "add the files that count, or write ./! if a name begins with !")
	}
	return list
}

// parsePatterns makes texts absolute. If dir is "", because it is the home of a user who may not exist yet, it omits the
// relative texts.
func parsePatterns(dir string, texts []string) (patterns []fileset.Pattern) {
	for _, text := range texts {
		if dir != "" || strings.HasPrefix(text, "/") {
			patterns = append(patterns, fileset.Parse(dir, text))
		}
	}
	return patterns
}

// resolve returns the list for a command that runs in dir.
func (l fileList) resolve(dir string) fileset.Set {
	return fileset.Set{Include: parsePatterns(dir, l.patterns), Exclude: parsePatterns(dir, l.excluded)}
}

// newQuery returns the query for the inputs of a command that runs in dir.
func (i *inputs) newQuery(dir string, creates []string, key []byte) InputQuery {
	q := InputQuery{
		ID: i.ref.String(), Dir: dir, Patterns: i.patterns, Except: creates, Key: key,
		Exclude: parsePatterns(dir, i.excluded), Outputs: i.outputs.resolve(dir),
	}
	for _, in := range i.resolved {
		q.WithHidden = append(q.WithHidden, in.WithHidden...)
	}
	return q
}

// listLent returns the inputs for Site.Lend. Lend expands only plain patterns, so it gets the paths of the files if
// exclusions or hidden files matter.
func (i *inputs) listLent(ctx context.Context, cmd *model.Command) ([]string, error) {
	isPlain := len(i.excluded) == 0 && !slices.ContainsFunc(i.resolved, func(in fileset.Input) bool { return in.WithHidden != nil })
	if isPlain || cmd.User == nil {
		return i.patterns, nil
	}
	found, err := i.Find(ctx, i.newQuery(cmd.Dir, nil, nil))
	if err != nil {
		return nil, err
	}
	return found.ListPaths(), nil
}

// describeHidden returns the note about a hidden file that the inputs leave out, or "".
func (f *InputFiles) describeHidden() string {
	if f.Hidden == "" {
		return ""
	}
	return fmt.Sprintf("** leaves out the hidden %s; add %q to inputs to include it, or %q to exclude it", f.Hidden, f.HiddenPattern, "!"+f.Hidden)
}
