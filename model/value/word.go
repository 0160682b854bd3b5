package value

import "strings"

// Word is True, TRUE, False or FALSE without quotes. YAML calls it a bool, and earlier releases
// took it as a string, so it is both: it counts as true or false, and is written as it was typed.
type Word string

// Bool returns the truth of the word.
func (w Word) Bool() bool { return strings.EqualFold(string(w), "true") }

// ParseWord is ParsePlain for a word of a YAML file, which may be a Word.
func ParseWord(text string) any {
	switch text {
	case "True", "TRUE", "False", "FALSE":
		return Word(text)
	}
	return ParsePlain(text)
}

// ToNativeWords is ToNative that keeps each Word, and each Spelled that stands for a boolean.
func ToNativeWords(v any) any {
	return toNative(v, func(word any) bool { _, ok := Truth(word); return ok })
}
