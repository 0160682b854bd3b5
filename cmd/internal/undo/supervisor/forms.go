package supervisor

import (
	"bytes"
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// A health check's "form" is its serialized definition. With `undo: auto`, the state stores the last form that passed, so
// that this version can still be run after the check is edited.

// readCheckDefinitions returns the stored health check definitions, by id.
func (s *Supervisor) readCheckDefinitions() map[string][]byte {
	forms := map[string][]byte{}
	_ = json.Unmarshal(s.run.State().ReadCheckForms(), &forms) // on error, an edited check counts as new
	return forms
}

// encodeCheck serializes a health check's definition. It returns nil if the check is sensitive or contains a secret, which
// must not be stored.
func (s *Supervisor) encodeCheck(c model.Check) []byte {
	storable, ok := c.Spec.(model.StorableCheck)
	if !ok {
		return nil
	}
	form := storable.Form()
	if s.run.Redact(string(form)) != string(form) {
		return nil
	}
	if s.run.State().Travels && s.secrets().AreIn(string(form)) { // the token of a job, which the manifest does not declare
		return nil
	}
	return form
}

// findPreviousVersion returns the previous version of an edited health check, or nil.
func (s *Supervisor) findPreviousVersion(c model.Check) model.FactReader {
	stored := s.readCheckDefinitions()[c.ID]
	if stored == nil || bytes.Equal(stored, s.encodeCheck(c)) {
		return nil
	}
	if storable, ok := c.Spec.(model.StorableCheck); ok && bytes.Equal(stored, storable.FormWithoutMode()) {
		return nil
	}
	former, err := s.run.NewTable(s.run.Project.Redactor).RestoreCheck(stored)
	if err != nil { // stored by a newer version of settle
		return nil
	}
	return former
}

// saveCheckDefinitions stores the definition of each passing health check, and drops the checks that are no longer declared.
func (s *Supervisor) saveCheckDefinitions() error {
	if !s.run.HasAutoUndo() {
		return nil
	}
	stored, forms := s.readCheckDefinitions(), map[string][]byte{}
	for _, a := range s.judge.ListLastAnswers() {
		form := stored[a.ID]
		if a.Status() == model.CheckPassed {
			form = s.encodeCheck(a.Check)
		}
		if form != nil {
			forms[a.ID] = form
		}
	}
	if len(forms) == 0 {
		return s.run.Journal.SaveCheckForms(nil)
	}
	text, _ := json.Marshal(forms) // cannot fail for byte slices
	return s.run.Journal.SaveCheckForms(text)
}
