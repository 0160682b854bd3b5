package service

import "time"

// forget discards the answers of the service manager, and what each service has noted while it ran; see kit.Caches.
func (m *machine) forget() {
	m.query = query{declared: m.query.declared, began: time.Now().Add(-fileTick)}
	for _, declared := range m.declared.Range {
		if s, ok := declared.(*service); ok {
			s.isLinkless, s.formerParts = false, nil
			s.blamed.Store(nil)
		}
	}
}
