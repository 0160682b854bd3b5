package model

import "slices"

// Suspension is the journal's record of a departing unit that is stopped for a successor. It ends when the unit is
// started again or left to the successor, and with the record of its object. So only a killed run leaves one.
type Suspension struct {
	Unit  string      `json:"unit"`
	Of    CreationKey `json:"of"`              // the departing object: the unit, or its package
	Ports []string    `json:"ports,omitempty"` // that it has given up
	Ended bool        `json:"ended,omitempty"` // drops the record
}

// Record returns the suspension as a line of the journal. Earlier releases skip it, as they skip Creation.Record.
func (s Suspension) Record() Record { return Record{Kind: RecordLastState, Suspension: &s} }

func (s *creations) suspend(next Suspension) {
	s.suspended = slices.DeleteFunc(s.suspended, func(u Suspension) bool { return u.Unit == next.Unit })
	if _, isRecorded := s.at[next.Of]; isRecorded && !next.Ended {
		s.suspended = append(s.suspended, next)
	}
}
