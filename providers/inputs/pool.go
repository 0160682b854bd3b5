package inputs

import (
	"encoding/binary"
	"strings"
)

// Commands that read the same files have lists that are equal, or differ in a few entries. This file stores their
// common parts once, in memory and on disk. It cuts a long text into chunks at positions that depend only on the
// preceding bytes, as restic does, so an inserted or changed entry changes only the chunks around it.

// minPooled is the length from which a text is stored in a pool.
const minPooled = 512

// A chunk has at least minChunk bytes, and on average 1<<chunkBits more.
const (
	minChunk  = 64
	chunkBits = 6
)

// storedText is a value of the Memory. At most one field is set.
type storedText struct {
	whole  string
	pieces []string // substrings of a pool, or one text from pool.keepUncut
}

func (t storedText) String() string {
	if t.pieces == nil {
		return t.whole
	}
	return strings.Join(t.pieces, "")
}

// equals compares t with text without joining the pieces.
func (t storedText) equals(text string) bool {
	for _, piece := range t.pieces {
		var hasPiece bool
		if text, hasPiece = strings.CutPrefix(text, piece); !hasPiece {
			return false
		}
	}
	return text == t.whole
}

// span is a range of bytes in a pool.
type span struct{ start, length int }

// pool is the concatenation of distinct chunks. It only grows, so Memory.Encode fills a new pool to drop unused chunks.
type pool struct {
	data   strings.Builder
	starts map[string]int // by chunk

	uncut      map[string][]string // the pieces of the texts that store has not cut, by text
	uncutBytes int
}

// store returns text in the form that the Memory keeps.
func (p *pool) store(text string) storedText {
	if len(text) < minPooled {
		return storedText{whole: text}
	}
	if pieces := p.keepUncut(text); pieces != nil {
		return storedText{pieces: pieces}
	}
	spans := p.add(text)
	pieces := make([]string, len(spans))
	for i, s := range spans {
		pieces[i] = p.data.String()[s.start:][:s.length]
	}
	return storedText{pieces: pieces}
}

// maxUncut is how many bytes of distinct texts a pool keeps without cutting them.
const maxUncut = 4 << 20

// keepUncut returns text as a single piece, or nil if maxUncut is used up. Memory.Encode cuts each distinct piece once, so the
// equal lists of several commands are not cut for each command.
func (p *pool) keepUncut(text string) []string {
	if p.uncut[text] == nil && p.uncutBytes+len(text) <= maxUncut {
		if p.uncut == nil {
			p.uncut = map[string][]string{}
		}
		p.uncut[text] = []string{text}
		p.uncutBytes += len(text)
	}
	return p.uncut[text]
}

// add appends the chunks of text that p lacks, and returns the spans of which text consists.
func (p *pool) add(text string) (spans []span) {
	if p.starts == nil {
		p.starts = map[string]int{}
	}
	for text != "" {
		chunk := text[:findChunkEnd(text)]
		start, isKnown := p.starts[chunk]
		if !isKnown {
			start = p.data.Len()
			p.data.Grow(len(chunk)) // doubles the buffer, which bounds the earlier buffers that substrings keep alive
			p.data.WriteString(chunk)
			p.starts[p.data.String()[start:]] = start
		}
		spans, text = appendSpan(spans, span{start, len(chunk)}), text[len(chunk):]
	}
	return spans
}

// appendSpan appends s, or extends the last span if s follows it.
func appendSpan(spans []span, s span) []span {
	if last := len(spans) - 1; last >= 0 && spans[last].start+spans[last].length == s.start {
		spans[last].length += s.length
		return spans
	}
	return append(spans, s)
}

// findChunkEnd returns the length of the first chunk of text. A stored pool stays readable if this rule changes.
func findChunkEnd(text string) int {
	const multiplier = 0x9e3779b97f4a7c15 // spreads a byte over all bits
	var hash uint64                       // of the last 16 bytes, because each step shifts out 4 bits
	for i := minChunk - 16; i < len(text); i++ {
		hash = hash<<4 + (uint64(text[i])+1)*multiplier
		if hash>>(64-chunkBits) == 0 && i >= minChunk {
			return i + 1
		}
	}
	return len(text)
}

// poolEncoder writes texts that refer to one new pool.
type poolEncoder struct {
	pool
	known map[string][]span // by piece, so that a common piece is cut into chunks once
}

// appendStored appends the number of the spans of t, and the spans. A short text has no spans, and follows instead.
func (e *poolEncoder) appendStored(to []byte, t storedText) []byte {
	if t.pieces == nil && len(t.whole) < minPooled {
		return appendText(append(to, 0), t.whole)
	}
	var spans []span
	for _, piece := range append([]string{t.whole}, t.pieces...) { // whole is long only in a result of migrate.Inputs
		if e.known[piece] == nil {
			e.known[piece] = e.add(piece)
		}
		for _, s := range e.known[piece] {
			spans = appendSpan(spans, s)
		}
	}
	to = binary.AppendUvarint(to, uint64(len(spans)))
	for _, s := range spans {
		to = binary.AppendUvarint(binary.AppendUvarint(to, uint64(s.start)), uint64(s.length))
	}
	return to
}

// stored reads what appendStored has written. data is the content of the pool.
func (d *decoder) stored(data string) (t storedText) {
	count := d.number()
	if count == 0 {
		return storedText{whole: d.text()}
	}
	for ; count > 0 && !d.failed; count-- {
		start, length := d.number(), d.number()
		if start > uint64(len(data)) || length > uint64(len(data))-start {
			d.failed = true
			break
		}
		t.pieces = append(t.pieces, data[start:][:length])
	}
	return t
}
