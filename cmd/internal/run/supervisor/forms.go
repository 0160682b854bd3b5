package supervisor

import (
	"bytes"
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// With undo: auto, the state has the form in which each check has last passed. The judge asks it after an edit.

// readForms returns these forms, by id.
func (s *Supervisor) readForms() map[string][]byte {
	forms := map[string][]byte{}
	_ = json.Unmarshal(s.run.State().ReadCheckForms(), &forms) // without them, an edited check counts as new
	return forms
}

// findForm returns nil for a check that is sensitive or has a secret, which the state must not hold.
func (s *Supervisor) findForm(c model.Check) []byte {
	storable, ok := c.Spec.(model.StorableCheck)
	if !ok {
		return nil
	}
	form := storable.Form()
	if s.run.Redact(string(form)) != string(form) {
		return nil
	}
	return form
}

// findFormer returns the former form of a check that has been edited, or nil.
func (s *Supervisor) findFormer(c model.Check) model.FactReader {
	stored := s.readForms()[c.ID]
	if stored == nil || bytes.Equal(stored, s.findForm(c)) {
		return nil
	}
	former, err := s.run.NewTable(s.run.Project.Redactor).RestoreCheck(stored)
	if err != nil { // a later version of settle has stored it
		return nil
	}
	return former
}

// saveForms replaces the form of each check that passes, and drops those that have left the manifest.
func (s *Supervisor) saveForms() error {
	if !s.run.Undoes() {
		return nil
	}
	stored, forms := s.readForms(), map[string][]byte{}
	for _, a := range s.judge.ListLastAnswers() {
		form := stored[a.ID]
		if a.Status() == model.CheckPassed {
			form = s.findForm(a.Check)
		}
		if form != nil {
			forms[a.ID] = form
		}
	}
	if len(forms) == 0 {
		return s.run.Journal.SaveCheckForms(nil)
	}
	text, _ := json.Marshal(forms) // it has only bytes
	return s.run.Journal.SaveCheckForms(text)
}
