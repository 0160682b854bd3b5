package lower

import (
	"fmt"

	"github.com/settle-cm/settle/manifests/internal/folders"
)

// checkDistinct enforces `distinct_from` across the instances of one type, such as a port that only one instance may use.
func (l *lowering) checkDistinct(f *folders.Folder, instances []*instance) {
	for _, v := range f.Variables {
		if len(v.DistinctFrom) == 0 {
			continue
		}
		for _, in := range instances {
			l.refuseRepeatedValue(in, v, instances)
		}
	}
}

// refuseRepeatedValue reports the first property under v's `distinct_from`, in any of the instances, that has the same value
// as v has in the instance in. The message leaves the value out, because it may be a secret.
func (l *lowering) refuseRepeatedValue(in *instance, v folders.Variable, instances []*instance) {
	own := l.readActiveValue(in, v.Name)
	if own == "" {
		return
	}
	for _, other := range instances {
		for _, name := range v.DistinctFrom {
			isItself := other == in && name == v.Name
			if isItself || l.readActiveValue(other, name) != own {
				continue
			}
			message := fmt.Sprintf("it has the same value as %s of %s at %s", name, other.id, l.describePlace(other.Pos, other.Declaration, other.in))
			l.refuse(in.findPos(v.Name), in.id, v.Name, message, "choose another value")
			return
		}
	}
}

// readActiveValue returns a property as a string. It returns "" if the property is unset or not yet known, or if the
// instance is turned off, absent, or has a condition that waits for a fact.
func (l *lowering) readActiveValue(in *instance, name string) string {
	if in.Off != "" || in.isAbsent || in.IsUndecided() {
		return ""
	}
	v, _, isKnown := l.env.Value(in.scope, name)
	if !isKnown {
		return ""
	}
	return show(v)
}
