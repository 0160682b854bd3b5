package importer

import "slices"

// A playbook may log in again after a change, so that its later tasks run only if the login still works. For example, it
// stops a timer that would restore the previous firewall rules. settle keeps one connection for the whole run, so dropping
// such a task could turn a guarded change into a lock-out. This file marks these tasks for a manual decision.

const (
	loginQuestion = "it logs in again after a change, and settle does so only at the end of the run, so a lock-out would not stop the later tasks: " +
		"move a task that confirms the change, such as one that stops a rollback timer, into after of the key hosts; " +
		"give undo: again to the command that loads the change, and undo: skip to the other commands. If no later task relies on the login, delete this decision"
	notRepeated = "settle cannot undo this command. Give it undo: again if it only loads settings, such as firewall rules."
)

// renewsLogin reports whether the task only tests or reopens the connection.
func (s *step) renewsLogin() bool {
	t := s.task
	return t.Module == "ping" || t.Module == "wait_for_connection" || t.Module == "meta" && t.Free == "reset_connection"
}

// decideLogins marks each task that logs in again after a change for a manual decision. A change in any earlier play
// counts, because the plays may share hosts.
func (p *Project) decideLogins() {
	w := loginWalk{Project: p, visited: map[*draft]bool{}}
	for _, play := range p.site.Plays {
		if d := p.byUnit[play]; d != nil {
			w.visit(d)
			continue
		}
		for _, t := range play.Tasks { // the synthetic play around a single imported role
			w.visit(p.byUnit[t.Uses])
		}
	}
}

// loginWalk visits the steps in the order in which Ansible runs their tasks.
type loginWalk struct {
	*Project
	hasChanged bool            // an earlier task may have changed the host
	visited    map[*draft]bool // the value of hasChanged at the start of a type's last visit
}

// visit marks the steps of d, which may be nil. It visits a type at most twice: before and after the first change.
func (w *loginWalk) visit(d *draft) {
	if before, isVisited := w.visited[d]; d == nil || isVisited && before == w.hasChanged {
		return
	}
	w.visited[d] = w.hasChanged
	for _, s := range slices.Concat(d.steps, d.handlers) {
		isHandler := slices.Contains(d.handlers, s) // a handler runs only after a change
		switch {
		case s.renewsLogin() && (w.hasChanged || isHandler):
			s.question, s.isFollower = loginQuestion, false
		case isHandler:
		case s.task.Uses != nil:
			w.visit(w.byUnit[s.task.Uses])
			if s.task.Loop().Key != "" { // the second item runs after the changes of the first
				w.visit(w.byUnit[s.task.Uses])
			}
		case s.isChanging() || s.task.Doubt != "": // an include that was not read may contain changes
			w.hasChanged = true
		}
	}
}

// remarkOnUndo adds a comment to a command that runs only after a change. An undo loads the previous file only if the
// command has `undo: again`. Only the user knows whether it is safe to repeat the command.
func (c *conversion) remarkOnUndo() {
	if c.runsCommand() && c.has("exec") && (c.isHandler || c.main.get("refreshonly") != nil) {
		c.remark(notRepeated)
	}
}
