package scope

// Rules are the options in which settle task differs from an apply or a plan, which use the zero value.
type Rules struct {
	// ReleasesLockEarly holds the lock only for the commands that need it; see run/task_lock.go.
	ReleasesLockEarly bool
	// SharesStateWithCheckouts lets the run start although another checkout has left work; see identity.Task.
	SharesStateWithCheckouts bool
	// SurvivesFullDisk goes on if a record that protects nothing cannot be written; see full_disk.go.
	SurvivesFullDisk bool
	// IsAlwaysPartial means that the run never counts as a run of the whole manifest; see Run.IsWhole.
	IsAlwaysPartial bool
	// ImpliesFailFast means that the run stops at a failure although the user has not asked for --fail-fast.
	ImpliesFailFast bool

	// VerifiesSelection runs the health checks that cover the selected resources, and rolls back by their `covers`.
	// Without it, a partial run is never rolled back.
	VerifiesSelection bool
	// SkipsPlainUndo writes no undo record and runs no built-in health check if the manifest has only plain commands,
	// and no undo record exists; see supervisor/plain.go.
	SkipsPlainUndo bool
	// KeepsOtherHolds leaves the undo holds of unselected resources as they are, also after a lockout.
	KeepsOtherHolds bool
	// OffersTerminalToUndo lets the commands of an automatic rollback read the terminal.
	OffersTerminalToUndo bool

	// RereadsFacts reads a fact again before its user if a resource has been applied in between; see walk/stale.go.
	RereadsFacts bool
	// SkipsAlerts runs no `alerts`.
	SkipsAlerts bool
	// SkipsFaultyCopies does not look for copies of catalogue roles that have a known fault.
	SkipsFaultyCopies bool
	// WarnsOfUnmet reports an unmet declaration as a warning, and not as a failure.
	WarnsOfUnmet bool
	// PrintsNotesFirst prints the notes about the selection before the first command, also under --quiet.
	PrintsNotesFirst bool
	// ShowsChecksAsCommands makes a plan say "would run" for a command that changes nothing.
	ShowsChecksAsCommands bool

	// IsTask is only for naming the command: in advice, in the report and in the lock.
	IsTask bool
}

// TaskRules returns the Rules of settle task.
func TaskRules() Rules {
	return Rules{
		ReleasesLockEarly: true, SharesStateWithCheckouts: true, SurvivesFullDisk: true,
		IsAlwaysPartial: true, ImpliesFailFast: true,
		VerifiesSelection: true, SkipsPlainUndo: true, KeepsOtherHolds: true, OffersTerminalToUndo: true,
		RereadsFacts: true, SkipsAlerts: true, SkipsFaultyCopies: true, WarnsOfUnmet: true,
		PrintsNotesFirst: true, ShowsChecksAsCommands: true,
		IsTask: true,
	}
}

// IsWhole reports whether the run stands for the whole manifest.
func (r *Run) IsWhole() bool { return !r.Rules.IsAlwaysPartial && r.Selection.SelectsAll() }
