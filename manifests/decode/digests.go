package decode

import (
	"maps"

	"github.com/settle-cm/settle/model"
)

// digestProperties returns the digest of the evaluated properties of a resource or an instance.
func (d *decoder) digestProperties(ref model.Ref, off string, values map[string]model.Value) model.Digest {
	if d.digests.Normalize == nil {
		d.digests.Normalize = d.env.ReplaceProjectDirs
	}
	for _, key := range []string{"interactive", "concurrent"} { // they do not change what a command does, so they end no hold
		if _, ok := values[key]; ok && ref.Type == "exec" {
			values = maps.Clone(values)
			delete(values, key)
		}
	}
	d.digests.Add(ref.Type, ref.Name)
	if off != "" {
		d.digests.Add("off")
	} else {
		d.digests.AddProperties(values)
	}
	return d.digests.Finish()
}

// Digest returns the digest of a declaration's properties, excluding an instance's Variables.
func (s Stages) Digest(c *Declaration) model.Digest {
	values := make(map[string]model.Value, len(c.Values))
	for i := range c.Values {
		values[c.Values[i].Name] = c.Values[i].Value
	}
	return s.d.digestProperties(c.Ref, c.Off, values)
}
