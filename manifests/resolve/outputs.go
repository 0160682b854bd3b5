package resolve

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// The ranks of a dependency on a command with `generates`. Wide patterns such as **/*.go may overlap with any directory,
// and so cause cycles. Adding the ranks in this order drops only the least likely dependencies of a cycle.
const (
	rankNamed   = iota // the reader starts in the output, or matches its exact path or its file extension
	rankEarlier        // the patterns may overlap, and the command comes first in the manifest
	rankLater
	ranks
)

// outputEdges are dependencies, by rank and kind.
type outputEdges [ranks]map[model.EdgeKind][][2]int

// addOutputs makes a resource wait for every command that may generate one of the files that it reads. It completes each
// fileset.Input, and warns of commands that may generate the same file.
func addOutputs(in entry.Entries, links *declaredLinks, sink *entry.Sink) {
	index := newOutputIndex(in.Resources)
	if len(index.sorted) == 0 {
		return
	}
	var edges outputEdges
	for _, r := range listReaders(in) {
		for _, base := range links.trace(r.Input.Base) {
			traced := &fileset.Input{Pattern: fileset.Pattern{Base: base, Rest: r.Input.Rest}, Exclude: r.Input.Exclude, ExcludeInDir: r.Input.ExcludeInDir}
			for _, o := range index.listRead(traced) {
				o.markGenerated(r, traced.Pattern)
				if o.resource != r.Resource && !o.isOff {
					edges.add(r, o, traced.Pattern)
				}
			}
		}
		if index.isExhausted() {
			refuseReads(in, r.Resource, sink)
			return
		}
	}
	edges.join(in, sink)
	warnOfSharedOutputs(in, index, sink)
	warnOfDeclaredOutputs(in, index, sink)
}

// join adds the dependencies to the resources. It adds a note to a command if only wide patterns decide its order with a
// later command, because that order is a guess.
func (e *outputEdges) join(in entry.Entries, sink *entry.Sink) {
	certain := make([]int, len(in.Resources)) // the number of each resource's dependencies after rankNamed
	for rank, byKind := range e {
		for _, by := range []model.EdgeKind{model.ByObject, model.BySource, model.ByInputs} {
			joinImplied(in.Resources, byKind[by], by)
		}
		for n := 0; rank == rankNamed && n < len(certain); n++ {
			certain[n] = len(in.Resources[n].Upstream)
		}
	}
	isGuessed := map[[2]int]bool{}
	for n := range certain {
		for _, edge := range in.Resources[n].Upstream[certain[n]:] {
			isGuessed[[2]int{n, edge.On}] = true
		}
	}
	isNoted := map[int]bool{}
	for _, edge := range e[rankLater][model.ByInputs] {
		reader, later := edge[0], edge[1]
		if isNoted[reader] || !isGuessed[edge] && !isGuessed[[2]int{later, reader}] {
			continue
		}
		isNoted[reader] = true
		message := "it runs before " + in.IDs[later] + ", although each may read the other's outputs"
		if isGuessed[edge] {
			message = "it waits for " + in.IDs[later] + ", which is declared later, because a pattern may match that command's outputs"
		}
		subject := entry.Subject{ID: in.IDs[reader], Property: "inputs"}
		sink.Note(subject.Problem(in.Resources[reader].Pos, message, "exclude those outputs with ! under inputs, or state the order with require"))
	}
}

// warnOfDeclaredOutputs warns of a file that a resource writes among the outputs of a command.
func warnOfDeclaredOutputs(in entry.Entries, index *outputIndex, sink *entry.Sink) {
	for _, p := range in.Occupied {
		r := &in.Resources[p.Resource]
		if !r.Footprint.Leaf || r.Footprint.Touches != "" || index.isExhausted() {
			continue
		}
		for _, o := range index.listOverlapping(fileset.Pattern{Base: p.Path}) {
			if !o.isOff && o.set.Contains(p.Path, false) {
				sink.WarnValue(entry.Subject{ID: in.IDs[p.Resource]}.Problem(r.Pos,
					"it writes an output of "+in.IDs[o.resource]+", which then runs again or fails", "exclude the file there, with ! under generates"), r.Values)
				break
			}
		}
	}
}

// listReaders returns the paths and directory trees that resources read, each with an Input.
func listReaders(in entry.Entries) []entry.ReadPath {
	readers := slices.Clone(in.Reads)
	for n := range readers {
		if r := &readers[n]; r.Input == nil {
			r.Input = &fileset.Input{Pattern: fileset.Pattern{Base: r.Path}}
		}
	}
	for _, tree := range in.Trees {
		all := &fileset.Input{Pattern: fileset.Pattern{Base: tree.Path, Rest: "**"}}
		readers = append(readers, entry.ReadPath{Resource: tree.Resource, ReadPath: model.ReadPath{By: model.BySource, Input: all}})
	}
	return slices.DeleteFunc(readers, func(r entry.ReadPath) bool { return len(r.Input.Base) > entry.MaxPath })
}

// markGenerated records in the reader's Input that o may match it. A disabled command still makes hidden files match, so
// that its `when` does not change the digest of the reader's inputs.
func (o *output) markGenerated(r entry.ReadPath, read fileset.Pattern) {
	if !o.isOff {
		r.Input.Generated = append(r.Input.Generated, &o.set)
	}
	below := strings.TrimPrefix(o.Base, read.Base)
	if disk.IsWithin(read.Base, o.Base) {
		below = ""
	}
	switch tree, isTree := o.Tree(); {
	case !isTree || o.resource == r.Resource || read.Rest == "":
	case fileset.Exclusions{tree}.CoverPattern(read): // also through a declared symlink
		r.Input.WithHidden = append(r.Input.WithHidden, fileset.Pattern{Base: r.Input.Base})
	case !strings.Contains(below+"/"+o.Rest, "/."): // **/*.py is not meant for a generated .venv
		r.Input.WithHidden = append(r.Input.WithHidden, tree)
	}
}

// add adds a dependency at each rank that applies, so that the manifest's order also decides a cycle within rankNamed.
func (e *outputEdges) add(r entry.ReadPath, o *output, read fileset.Pattern) {
	put := func(rank int) {
		e[rank] = entry.Put(e[rank], r.By, append(e[rank][r.By], [2]int{r.Resource, o.resource}))
	}
	_, isTree := o.Tree()
	hasSuffix := !isTree && !strings.HasSuffix(o.Rest, "*") // such as gen/*.go
	if disk.IsWithin(read.Base, o.Base) || (o.Rest == "" || hasSuffix) && o.MayOverlap(read) {
		put(rankNamed)
	}
	if o.resource < r.Resource {
		put(rankEarlier)
	} else {
		put(rankLater)
	}
}

// warnOfSharedOutputs warns once of each command that may generate a file of an earlier command.
func warnOfSharedOutputs(in entry.Entries, index *outputIndex, sink *entry.Sink) {
	isWarned := map[int]bool{}
	for _, o := range index.sorted {
		if o.isOff || isWarned[o.resource] || index.isExhausted() {
			continue
		}
		others := index.listRead(&fileset.Input{Pattern: o.Pattern, Exclude: o.set.Exclude})
		at := slices.IndexFunc(others, func(other *output) bool {
			return other.resource < o.resource && !other.isOff && other.MayOverlap(o.Pattern)
		})
		if at < 0 {
			continue
		}
		isWarned[o.resource] = true
		r, subject := &in.Resources[o.resource], entry.Subject{ID: in.IDs[o.resource], Property: "generates"}
		message := in.IDs[others[at].resource] + " may generate the same files, so each can make the other run again or fail"
		sink.WarnValue(subject.Problem(r.Pos, message, "name separate files, or exclude the other command's pattern with !"), r.Values)
	}
}

// listOutputBases returns the paths and directories in which enabled commands generate files.
func listOutputBases(resources []model.Resource) (bases []entry.PathOf) {
	for n := range resources {
		if r := &resources[n]; r.Footprint.Generates != nil && r.Off == "" {
			for _, p := range r.Footprint.Generates.Include {
				bases = append(bases, entry.PathOf{Resource: n, Path: p.Base})
			}
		}
	}
	return bases
}
