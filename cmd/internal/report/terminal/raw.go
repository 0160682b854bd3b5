package terminal

import (
	"bytes"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
)

// WriteRaw writes the output of a command at once, and escapes nothing.
func (s *Stream) WriteRaw(p []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writeRaw(p)
}

func (s *Stream) writeRaw(p []byte) {
	s.writeBuffer()
	if !s.gone && s.err == nil {
		s.writeUnchanged(p)
	}
}

// IsWritable reports whether the stream still has a reader, and no write has failed.
func (s *Stream) IsWritable() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.gone && s.err == nil
}

// PrintRaw is WriteRaw for output that appears between the console's own lines. to is the console's stream, or standard
// output if that is the same terminal or file. If p leaves a line unfinished, the console's next text starts a new line.
func (c *Console) PrintRaw(to *Stream, p []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if to == c.Stream {
		c.writeRaw(p)
	} else {
		c.writeBuffer()
		to.WriteRaw(p)
	}
	lastLine := bytes.LastIndexByte(p, '\n') + 1
	c.isMidLine = c.isMidLine && lastLine == 0 || hasText(p[lastLine:])
	if c.fence.begin != "" && lastLine < len(p) { // after a colour code, GitHub would print a mask instead of obeying it
		c.isMidLine = true
	}
}

// hasText reports whether p has more than colour codes. Many programs reset the colour after their last newline.
func hasText(p []byte) bool {
	const maxCodes = 64
	return len(p) > maxCodes || len(p) > 0 && escape.StripColors(string(p)) != ""
}

// AllowSilence stops the log lines that say that resource n still runs. It is for a command whose start was announced to a
// person, and which may be a server that waits for requests.
func (p *Progress) AllowSilence(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.running {
		if p.running[i].n == n {
			p.running[i].mayBeSilent = true
		}
	}
}
