package model

import "context"

// Stage connects a running resource with its walk until its Run returns. Output may
// be called from any goroutine, Started only from the goroutine of Run.
type Stage struct {
	Output         func(line []byte)          // one line of output without its end; nil: output is not shown
	Started        func(p Process) error      // reports a process of the resource that has started
	Refreshed      bool                       // the resource is refreshed
	Restart        bool                       // as in Ask
	Force          bool                       // as in Ask
	LastState      string                     // as in Ask
	ProcessTag     string                     // for the process of this attempt; "" leaves the choice to the type
	RemembersState bool                       // a later run will read the effect's LastState
	Approve        func(steps []string) error // to be called before SharedWork.Steps are taken; nil allows all
	// To be called once, when only watching is left: others may run meanwhile; may be nil.
	Watching       func()
	InheritsStdin  bool // for Command.InheritsStdin of an exec's command
	OffersTerminal bool // an exec's command may have Command.SharesTerminal
	HasNoTerminal  bool // an interactive command runs beside others, so it gets no terminal
	// An earlier attempt has not succeeded: in this run, or as in Ask.Last.Unfinished.
	IsRetry bool

	// CommandStarts is called by an exec before each attempt of its command, and returns
	// the Command.RawOutput for that attempt. It may be nil.
	CommandStarts func(CommandStart) func(chunk []byte, end bool)
}

// Record returns run for the programs of a resource that do not carry its ProcessTag. Each
// process gets into the journal at once, so that a later run finds it when this one is killed.
func (s Stage) Record(run func(context.Context, Command) (Exit, error)) func(context.Context, Command) (Exit, error) {
	return func(ctx context.Context, c Command) (Exit, error) {
		c.Started, c.RecordAtOnce = s.Started, true
		return run(ctx, c)
	}
}

// Process identifies a process, also after its pid was reused.
type Process struct {
	PID   int    `json:"pid"`
	Start uint64 `json:"start"`          // clock ticks since boot, as in /proc/PID/stat; 0 where unknown
	Boot  string `json:"boot,omitempty"` // id of the boot in which it runs; "" where unknown
}
