package model

// Moment is the point of a run at which a resource is checked. A type that shares one query between its resources
// keeps the answer together with its moment, and asks again at a later one. The zero value is the start of a run.
type Moment struct {
	phase phase
	acted int
}

// phase is a part of a run. The phases are in their order.
type phase int8

const (
	phaseAside phase = iota - 1 // no part of the order, so it is never later than another moment
	phaseFirstWalk
	phaseSecondWalk
	phaseAfterWalks
)

// Moment returns the moment of a check.
func (a Ask) Moment() Moment {
	switch {
	case a.IsAfterWalks:
		return Moment{phase: phaseAfterWalks}
	case a.IsAside:
		return Moment{phase: phaseAside}
	case a.IsRepeated:
		return Moment{phaseSecondWalk, a.Acted}
	}
	return Moment{phaseFirstWalk, a.Acted}
}

// IsKnown reports whether the moment has a place in the run. That of Ask.IsAside has none, unless it is after the walks.
func (m Moment) IsKnown() bool { return m.phase != phaseAside }

// IsAfter reports whether resources of other types may have acted between another moment and this one.
func (m Moment) IsAfter(other Moment) bool {
	if m.phase != other.phase {
		return m.phase > other.phase
	}
	return m.acted > other.acted
}
