package lower

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// ownDeclaration is a resource declared directly in the manifest, with its digest from before merging.
type ownDeclaration struct {
	resource *resource
	digest   model.Digest
}

// isPartOfManifest reports whether the instance's resources count as declared by the manifest itself. That is true for an
// imported Ansible play, and for nil, which means the manifest.
func (in *instance) isPartOfManifest() bool {
	return in == nil || in.folder.IsPlay && in.in.isPartOfManifest()
}

// addInputDigests sets the digests that cover only what the manifest declares, excluding the contents of roles.
func (l *lowering) addInputDigests() {
	out := l.stages.Entries()
	out.Inputs = nil
	out.InstanceInputs = map[string]model.Digest{}
	merged := map[*resource][]model.Digest{}
	for _, own := range l.own {
		r := own.resource
		for r.into != nil {
			r = r.into
		}
		merged[r] = append(merged[r], own.digest)
		out.Inputs = append(out.Inputs, own.digest)
	}
	for _, in := range l.all {
		if in.in.isPartOfManifest() {
			out.Inputs = append(out.Inputs, l.digestInstance(in))
		}
		if in.in.isPartOfManifest() && !in.isPartOfManifest() {
			out.InstanceInputs[in.id] = l.digestInstance(in)
		}
	}
	for _, r := range l.resources {
		if r.index < 0 || out.Resources[r.index].Digests == (model.ResourceDigests{}) {
			continue
		}
		d := &out.Resources[r.index].Digests
		inputs := merged[r]
		for _, in := range r.instances {
			if !in.isPartOfManifest() && in.in.isPartOfManifest() {
				inputs = append(inputs, l.digestInstance(in))
			}
		}
		if r.rendersGivenTemplate() {
			inputs = append(inputs, d.Values)
		}
		d.Inputs = digests.Combine(inputs)
	}
}

// digestInstance returns the digest of the evaluated properties passed to an instance.
func (l *lowering) digestInstance(in *instance) model.Digest {
	if in.digest != (model.Digest{}) {
		return in.digest
	}
	var all []model.Digest
	b := digests.Builder{Normalize: l.env.ReplaceProjectDirs}
	for _, u := range in.uses {
		b.Add(u.id)
		for _, name := range slices.Sorted(maps.Keys(u.given)) {
			v, _ := u.scope.Peek(name)
			b.Add(name, value.JSON(v))
		}
		all = append(all, b.Finish(), u.declared)
	}
	if in.scope.ReadsManifestVariables() {
		if l.variables == (model.Digest{}) {
			l.variables = l.env.DigestVariables()
		}
		all = append(all, l.variables)
	}
	in.digest = digests.Combine(all)
	return in.digest
}

// rendersGivenTemplate reports whether a role's resource renders a template that the manifest passed in. Such a template
// counts as part of the manifest, not of the role.
func (r *resource) rendersGivenTemplate() bool {
	if r.in == nil || !r.in.in.isPartOfManifest() {
		return false
	}
	for name := range r.in.given {
		path, _ := r.in.scope.Peek(name)
		for _, property := range []string{"template", "jinja"} {
			if v := r.Get(property); v != nil && v.Text == show(path) {
				return true
			}
		}
	}
	return false
}

// digestCheck returns the digests of an instance's health check. text is the check's unevaluated source.
func (l *lowering) digestCheck(in *instance, text string) model.CheckDigests {
	if in.isPartOfManifest() {
		return model.CheckDigests{}
	}
	for !in.in.isPartOfManifest() {
		text = strings.Join(slices.Collect(maps.Values(in.spellUsedProperties(text))), " ")
		in = in.in
	}
	d := model.CheckDigests{Inputs: l.digestInstance(in), Properties: map[string]model.Digest{}}
	for name, written := range in.spellUsedProperties(text) {
		d.Properties[name] = digests.Of(written)
	}
	return d
}

// propertyInExpression and propertyInJinja match property names in a type's source.
var (
	propertyInExpression = model.Pattern(`\bvar\.(\w+)`)
	propertyInJinja      = model.Pattern(`(\w+)`)
)

// spellUsedProperties finds the properties that text uses, directly or through a default. It maps each name to the
// unevaluated value that the instance passes, or to "".
func (in *instance) spellUsedProperties(text string) map[string]string {
	pattern := propertyInExpression()
	if in.folder.File.IsJinja {
		pattern = propertyInJinja()
	}
	used := map[string]string{}
	for open := []string{text}; len(open) > 0; open = open[1:] {
		for _, match := range pattern.FindAllStringSubmatch(open[0], -1) {
			name := match[1]
			if _, isListed := used[name]; isListed || in.Vocabulary.ByName[name] == nil {
				continue
			}
			used[name] = ""
			if g, isGiven := in.given[name]; isGiven {
				used[name] = digests.Spell(g.Node)
			} else if fallback := in.scope.FindDefault(name); fallback != nil {
				open = append(open, digests.Spell(fallback))
			}
		}
	}
	return used
}
