package value

import "strings"

// Word is an unquoted True, TRUE, False or FALSE. It is a bool in YAML, but earlier releases read it as a string. For
// compatibility it is both: it evaluates as a bool, and prints as it was written.
type Word string

// Bool returns the boolean value of w.
func (w Word) Bool() bool { return strings.EqualFold(string(w), "true") }

// ParseWord parses an unquoted YAML scalar like ParsePlain, but returns a Word for True, TRUE, False and FALSE.
func ParseWord(text string) any {
	switch text {
	case "True", "TRUE", "False", "FALSE":
		return Word(text)
	}
	return ParsePlain(text)
}

// ToNativeWords is like ToNative, but keeps each Word, and each Spelled that is a boolean.
func ToNativeWords(v any) any {
	return toNative(v, func(word any) bool { _, ok := Truth(word); return ok })
}
