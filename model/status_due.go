package model

// IsDue reports whether a plan expects that the resource changes, or may change.
func (s Status) IsDue() bool { return s == WouldRun || s == WouldRefresh || s == MayRun }
