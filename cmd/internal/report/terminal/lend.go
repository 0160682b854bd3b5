package terminal

import (
	"io"
	"strings"
)

// Lend removes the status area, and shows no progress until takeBack is called, so that a command can use the terminal.
func (c *Console) Lend() (takeBack func()) {
	c.drawing.Lock()
	c.StatusArea.Show()
	c.Flush()
	return func() {
		defer c.drawing.Unlock()
		// The status area would erase a last line that the command has not ended. A row of spaces wraps only in that case.
		if c.StatusArea != nil && !c.quiet {
			columns, _ := c.StatusArea.size()
			_, _ = io.WriteString(c.StatusArea.w, strings.Repeat(" ", columns)+"\r\x1b[K") // the terminal may be closed
		}
	}
}

// HideStatusArea removes the status area for the rest of the run. Otherwise it would erase the prompt of a command that
// shares the terminal.
func (p *Progress) HideStatusArea() {
	p.console.drawing.Lock()
	defer p.console.drawing.Unlock()
	p.HidesStatusArea = true
	p.console.StatusArea.Show()
}
