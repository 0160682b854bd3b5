package inputs

// createsSuffix follows the id of a command in the key of its record on `creates`.
const createsSuffix = "\x00creates"

// ReadCreatesRecord returns the text of the latest SaveCreatesRecord for a command, which may be from an earlier run, or "".
func (m *Memory) ReadCreatesRecord(id string) string { return m.recall(id + createsSuffix) }

// SaveCreatesRecord stores a text for a command with `creates`, which need not have inputs. The text must contain no secret.
func (m *Memory) SaveCreatesRecord(id, text string) {
	if m.ReadCreatesRecord(id) != text { // which also loads the memory
		m.remember(id+createsSuffix, text)
	}
}
