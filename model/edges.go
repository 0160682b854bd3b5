package model

// Edges are a resource's dependencies and refreshes. A publisher is a resource whose change refreshes another
// resource, its subscriber.
type Edges struct {
	// Upstream has the dependencies: `require`, then `subscribe`, then the edges that other resources declare. Each
	// kind is in the order of the file.
	Upstream    []Edge
	Subscribers []string // ids of the enabled resources that this resource refreshes, selected or not
	// Restarts reports for each publisher, by id and by alias, whether `restart_on` names it. It is nil without that
	// property.
	Restarts map[string]bool
	Pair     *CommandPair // nil unless the resource is an opener or a closer

	// Precedes has the ids of the ordinary resources under `before` of a command with `on_request`. They become edges
	// only in Selection.Select.
	Precedes []string
	// OmittedMatches are the omitted resources, such as loops without items, that a pattern under `require` may match.
	// Their names have * for each value.
	OmittedMatches []Ref
	// OnRequestMatches are the ids of the commands with `on_request` that a pattern under `require` matches. The
	// pattern requests none of them, so a call that selects the resource has to select them too.
	OnRequestMatches []string

	// IsInsidePair is set if the CommandPair.Inside of some pair has the resource.
	IsInsidePair bool
	// HasUnselectedPublisher is set if a publisher is not selected. That publisher may still owe a refresh later.
	HasUnselectedPublisher bool
	// KeepsPlace is set for an Ansible task. It gets no implicit dependency on a later resource, and may share its
	// object with other such tasks.
	KeepsPlace bool
}

// Publishes reports whether the resource has a subscriber.
func (r *Resource) Publishes() bool { return len(r.Subscribers) > 0 }

// Subscribes reports whether the resource has a publisher.
func (r *Resource) Subscribes() bool {
	for _, e := range r.Upstream {
		if e.Refresh {
			return true
		}
	}
	return false
}

// Edge is a dependency on a resource that runs first.
type Edge struct {
	On      int      // the dependency's index in Manifest.Resources
	Refresh bool     // a change of the dependency refreshes this resource
	By      EdgeKind // the cause of the edge
	// IsForDefaults is set if the dependency is a task with `vars` that runs unasked, because it generates an input.
	IsForDefaults bool
}

// EdgeKind is the cause of an edge. It is one byte, because a manifest may have a million edges.
type EdgeKind uint8

// The four properties that declare edges, and then the causes of implicit edges.
const (
	ByRequire EdgeKind = iota
	BySubscribe
	ByBefore
	ByNotify
	ByParent // the dependency creates the directory that contains this resource's path
	BySource // the dependency creates a file that this resource reads
	ByInputs // the dependency creates a file under `inputs`
	ByObject // the dependency owns or provides an object that this resource needs, such as its user
	ByType   // the key `before` of a script type; pruning keeps the object until this resource has run
	ByPair   // a closer waits for the inside of its CommandPair, and an opener for its closer's other dependencies
)

var edgeKinds = [...]string{
	"require", "subscribe", "before", "notify", "parent", "source", "inputs", "object", "object", "pair",
}

// String returns the property that declares the edge, or a word such as "parent" for an implicit edge.
func (k EdgeKind) String() string { return edgeKinds[k] }
