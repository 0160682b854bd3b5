package model

// Moment is the point in a run at which a resource's Check is called. A type that caches one query for all its resources
// stores the Moment with the result, and repeats the query at a later Moment. The zero value is the start of a run.
type Moment struct {
	phase phase
	acted int
}

// phase is a stage of a run. The values are in chronological order.
type phase int8

const (
	phaseUnordered phase = iota - 1 // a Check out of order; never later than another Moment
	phaseFirstWalk
	phaseSecondWalk
	phaseAfterWalks
)

// Moment returns the point in the run at which this Check is called.
func (a Ask) Moment() Moment {
	switch {
	case a.Purpose == ForFinalState:
		return Moment{phase: phaseAfterWalks}
	case a.Purpose.IsOutOfOrder():
		return Moment{phase: phaseUnordered}
	case a.Progress.IsRepeated:
		return Moment{phaseSecondWalk, a.Progress.Acted}
	}
	return Moment{phaseFirstWalk, a.Progress.Acted}
}

// IsKnown reports whether m can be ordered within the run. It is false for ForProbe and ForRecheck.
func (m Moment) IsKnown() bool { return m.phase != phaseUnordered }

// IsAfter reports whether resources of other types may have made changes between other and m.
func (m Moment) IsAfter(other Moment) bool {
	if m.phase != other.phase {
		return m.phase > other.phase
	}
	return m.acted > other.acted
}
