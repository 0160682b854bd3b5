package eval

import "github.com/settle-cm/settle/model/condition"

// isUnknown is asked before a fact or the environment is read. It reports whether they are those
// of another machine. From then on, loading goes as it does without an encrypted file.
func (e *Env) isUnknown() bool {
	e.locked = e.locked || e.foreign
	return e.foreign
}

// noEnv returns condition.Names.NoEnv.
func (e *Env) noEnv() func(string) (any, *condition.Error) {
	if !e.foreign {
		return nil
	}
	return func(string) (any, *condition.Error) {
		e.isUnknown()
		return nil, &condition.Error{} // without a message it is not reported
	}
}
