package model

// FailedRefreshes describes the `refreshonly` commands that have failed, and are still owed a refresh. A command is often
// its own name, so its correction looks like a new subscriber. These data let a later run find that subscriber.
// The maps are nil without such a command.
type FailedRefreshes struct {
	// Commands is the set of their ids.
	Commands map[string]bool
	// Subscribers has, for each of their publishers, the ids of its subscribers in the last apply that declared such a
	// command. The journal has the list once for each publisher, so that it does not grow with the square of its length.
	Subscribers map[string][]string
}

// add adds a command. If subscribers is empty, the publisher keeps its list.
func (f *FailedRefreshes) add(id, publisher string, subscribers []string) {
	if f.Commands == nil {
		f.Commands, f.Subscribers = map[string]bool{}, map[string][]string{}
	}
	f.Commands[id] = true
	if len(subscribers) > 0 {
		f.Subscribers[publisher] = subscribers
	}
}
