package model

import "slices"

// Suspension is the journal's record of an orphaned unit that was stopped so that its replacement can start. It is dropped
// when the unit is restarted or replaced, or with its object's ownership record. So it outlives a run only if that run is
// killed.
type Suspension struct {
	Unit  string      `json:"unit"`
	Of    CreationKey `json:"of"`              // the orphaned object: the unit, or its package
	Ports []string    `json:"ports,omitempty"` // the ports that the unit released
	Ended bool        `json:"ended,omitempty"` // deletes the record
}

// Record returns the suspension as a journal record. Earlier releases ignore it; see Creation.Record.
func (s Suspension) Record() Record { return Record{Kind: RecordLastState, Suspension: &s} }

func (s *creations) suspend(next Suspension) {
	s.suspended = slices.DeleteFunc(s.suspended, func(u Suspension) bool { return u.Unit == next.Unit })
	if _, isRecorded := s.at[next.Of]; isRecorded && !next.Ended {
		s.suspended = append(s.suspended, next)
	}
}
