package manifests

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// linkIncluders sets eval.Source.Includer in the result of s.sections, if a file has the key `dotenv`.
func (s sources) linkIncluders(list []eval.Source) []eval.Source {
	if !slices.ContainsFunc(list, eval.Source.HasDotenv) {
		return list
	}
	byFile := make(map[*file]*eval.Source, len(list))
	for i, f := range s.all {
		byFile[f] = &list[i]
	}
	for i, f := range s.all {
		list[i].Includer = byFile[f.by]
	}
	return list
}

// listEnviron returns settle's own environment, followed by the variables under `dotenv` of all files.
func (l *loaded) listEnviron() []string {
	if l.env == nil {
		return l.src.Environ
	}
	return append(slices.Clip(l.src.Environ), l.env.ListDotenv()...)
}

// addDotenvToKeys adds the evaluated paths under `dotenv` to the keys that Render prints. It warns of the key in an included
// file, because the result is one file, whose list would apply to all commands.
func (l *loaded) addDotenvToKeys() {
	if l.env == nil {
		return
	}
	if paths := l.env.ListDotenvPaths(); paths != nil {
		l.keys.values["dotenv"] = model.Value{Pos: paths[0].Pos, Shape: model.List, Items: paths}
	}
	for _, f := range l.sources.parsed() {
		if n := parse.Lookup(f.Root, "dotenv"); n != nil && f != l.sources.main.File {
			l.sink.Warn(entry.Subject{Property: "dotenv"}.Problem(f.Pos(n),
				"the rendered manifest lacks this list, which is only for the commands of this file", "render this file alone"))
		}
	}
}
