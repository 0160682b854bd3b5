package model

import "slices"

// Message is a warning or a note about a resource.
type Message struct {
	Kind    MessageKind
	IsAlert bool // --quiet prints it too
	IsOnce  bool // --quiet prints it until an apply has reported it
	Text    string
}

// MessageKind is the severity of a Message.
type MessageKind int8

// The kinds of messages.
const (
	MessageWarning MessageKind = iota // --strict turns it into a failure
	MessageNote                       // about something that may be intended, so --strict accepts it
)

// Messages are the messages of a Decision, an Effect or a Result, in the order in which they were added. A report lists
// the warnings before the notes. No method writes to the underlying array, so copies of those structs may share it.
type Messages []Message

// Warn adds warnings.
func (m *Messages) Warn(texts ...string) { m.add(Message{Kind: MessageWarning}, texts) }

// WarnAlert adds warnings with IsAlert.
func (m *Messages) WarnAlert(texts ...string) {
	m.add(Message{Kind: MessageWarning, IsAlert: true}, texts)
}

// WarnOnce adds warnings with IsOnce.
func (m *Messages) WarnOnce(texts ...string) {
	m.add(Message{Kind: MessageWarning, IsOnce: true}, texts)
}

// Note adds notes.
func (m *Messages) Note(texts ...string) { m.add(Message{Kind: MessageNote}, texts) }

// NoteOnce adds notes with IsOnce.
func (m *Messages) NoteOnce(texts ...string) { m.add(Message{Kind: MessageNote, IsOnce: true}, texts) }

// Alert adds notes with IsAlert.
func (m *Messages) Alert(texts ...string) { m.add(Message{Kind: MessageNote, IsAlert: true}, texts) }

func (m *Messages) add(message Message, texts []string) {
	*m = slices.Grow(slices.Clip(*m), len(texts))
	for _, text := range texts {
		message.Text = text
		*m = append(*m, message)
	}
}

// MarkAlerts sets IsAlert on the notes that have one of texts.
func (m *Messages) MarkAlerts(texts []string) {
	*m = slices.Clone(*m)
	for i := range *m {
		if note := &(*m)[i]; note.Kind == MessageNote && slices.Contains(texts, note.Text) {
			note.IsAlert = true
		}
	}
}

// Merge adds the messages of other. If m already has a note with the same text, that note only gains the new flags.
func (m *Messages) Merge(other Messages) {
	if len(other) == 0 {
		return
	}
	all := slices.Clone(*m)
	for _, next := range other {
		i := -1
		if next.Kind == MessageNote {
			isSame := func(old Message) bool { return old.Kind == MessageNote && old.Text == next.Text }
			i = slices.IndexFunc(all, isSame)
		}
		if i < 0 {
			all = append(all, next)
			continue
		}
		all[i].IsAlert, all[i].IsOnce = all[i].IsAlert || next.IsAlert, all[i].IsOnce || next.IsOnce
	}
	*m = all
}

// Warnings returns the texts of the warnings.
func (m Messages) Warnings() []string {
	return m.listTexts(func(message Message) bool { return message.Kind == MessageWarning })
}

// Notes returns the texts of the notes, including the alerts.
func (m Messages) Notes() []string {
	return m.listTexts(func(message Message) bool { return message.Kind == MessageNote })
}

// Alerts returns the texts of the messages with IsAlert.
func (m Messages) Alerts() []string {
	return m.listTexts(func(message Message) bool { return message.IsAlert })
}

// Once returns the texts of the messages with IsOnce.
func (m Messages) Once() []string {
	return m.listTexts(func(message Message) bool { return message.IsOnce })
}

func (m Messages) listTexts(matches func(Message) bool) (texts []string) {
	for _, message := range m {
		if matches(message) {
			texts = append(texts, message.Text)
		}
	}
	return texts
}

// NewMessages returns the warnings and notes as one list.
func NewMessages(warnings, notes []string) (m Messages) {
	m.Warn(warnings...)
	m.Note(notes...)
	return m
}
