package site

import (
	"bytes"
	"io"
	"unicode"
	"unicode/utf8"
)

const (
	searchSize = 64 << 10 // bytes of an archive that are searched at once
	lookBehind = 2        // bytes before a match that isWordAt reads
)

// query is a search in the files of a pack.
type query struct {
	text   string
	isWord bool // a match that is part of a longer name does not count
}

// Mentions reports whether text occurs in the packed files.
func (p *Pack) Mentions(text string) bool { return p.search(query{text: text}) }

// HasWord reports whether name occurs as a whole word in the packed files.
func (p *Pack) HasWord(name string) bool { return p.search(query{text: name, isWord: true}) }

// search caches its results, because every host runs the same queries.
func (p *Pack) search(q query) bool {
	p.searching.Lock()
	defer p.searching.Unlock()
	isFound, isKnown := p.answers[q]
	if !isKnown {
		isFound = q.occursIn(p.tar.Reader())
		p.answers[q] = isFound
	}
	return isFound
}

// occursIn searches a tar archive in constant memory. It misses a match at the very end, where an archive has only zeros.
// On a read error it returns false, so that no unneeded secret is sent.
func (q query) occursIn(archive io.Reader) bool {
	overlap := lookBehind + len(q.text)
	window := make([]byte, lookBehind, overlap+searchSize)
	for {
		n, err := io.ReadFull(archive, window[len(window):cap(window)])
		window = window[:len(window)+n]
		if q.occursBetween(window, lookBehind, len(window)-1) { // the byte after a match has to be in the window
			return true
		}
		if err != nil {
			return false
		}
		window = append(window[:0], window[len(window)-overlap:]...)
	}
}

// HasWord reports whether name occurs as a whole word in text.
func HasWord(text []byte, name string) bool {
	return query{text: name, isWord: true}.occursBetween(text, 0, len(text))
}

// occursBetween reports whether text[from:to] has a match. The bytes around that range decide whether a match is a word.
func (q query) occursBetween(text []byte, from, to int) bool {
	for ; from < to; from++ {
		at := bytes.Index(text[from:to], []byte(q.text))
		if at < 0 {
			return false
		}
		from += at
		if !q.isWord || isWordAt(text, from, from+len(q.text)) {
			return true
		}
	}
	return false
}

// isWordAt reports whether text[from:to] is not part of a longer name.
func isWordAt(text []byte, from, to int) bool {
	if to < len(text) && isNameByte(text[to]) {
		return false
	}
	isEscaped := from > 1 && text[from-2] == '\\' // preceded by an escape sequence, as in "{{\nNAME"
	return from == 0 || isEscaped || !isNameByte(text[from-1])
}

func isNameByte(b byte) bool {
	if b >= utf8.RuneSelf {
		return false
	}
	return b == '_' || unicode.IsLetter(rune(b)) || unicode.IsDigit(rune(b))
}
