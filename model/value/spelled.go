package value

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// Spelled is a string together with the way in which it was written. An expression inserts
// its text. The spelling decides its type in a Jinja template, and its truth in a condition.
type Spelled struct {
	Text string
	How  Spelling
	Pos  model.Pos // for messages
}

// Spelling is the way in which a string was written.
type Spelling uint8

// The spellings.
const (
	Unquoted Spelling = iota // without quotes, so YAML 1.1 may read a boolean, a number or a date
	Ansible                  // the same in a file of Ansible, where 0644 is meant as Ansible reads it
	Computed                 // a no, an off or a 0.5 that an expression has made, in edition 1
	Unsafe                   // with the tag !unsafe: its braces are meant as text
)

// Truth returns the boolean that a value stands for: a bool, a Word, or a word such as yes or off
// without quotes. ok is false for any other value.
func Truth(v any) (truth, ok bool) {
	switch v := v.(type) {
	case bool:
		return v, true
	case Word:
		return v.Bool(), true
	case Spelled:
		if v.How == Unquoted || v.How == Ansible {
			return ParseSwitch(v.Text)
		}
	}
	return false, false
}

// ParseSwitch returns the meaning of a word that is a boolean in YAML 1.1.
func ParseSwitch(word string) (truth, ok bool) {
	switch word {
	case "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE":
		return true, true
	case "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE":
		return false, true
	}
	return false, false
}

// MayBeTyped reports whether YAML 1.1 may read a word without quotes as a boolean, a number or a
// date. The test is quick, because every scalar of every value takes it.
func MayBeTyped(word string) bool {
	const longest = len("2024-03-01 10:00:00.123456789 +01:00")
	if word == "" || len(word) > longest {
		return false
	}
	if strings.IndexByte("0123456789+-.", word[0]) < 0 {
		_, isSwitch := ParseSwitch(word)
		return isSwitch
	}
	return strings.Count(word, ".") < 2 && strings.Trim(word, "0123456789abcdefABCDEFx_.:+- tTZinIN") == ""
}

// Unspell returns the string of a Spelled, and any other value as it is.
func Unspell(v any) any {
	if s, ok := v.(Spelled); ok {
		return s.Text
	}
	return v
}

// ToNativeSpelled is ToNativeWords that also keeps each Spelled.
func ToNativeSpelled(v any) any { return toNative(v, func(any) bool { return true }) }
