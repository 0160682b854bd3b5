package python

// Tagged is a string with one further property. To every operation that does not ask for
// the property it is a Str, and the result of such an operation has no tag.
type Tagged struct {
	Str
	Tag    Tag
	OnTest func() // of Off: called when its truth is asked for
}

// Tag is the property of a Tagged.
type Tag uint8

// The tags.
const (
	Kept Tag = iota // made by a filter such as to_json: a variable with this value is not read as a list or a map
	Date            // a date or a time as Python prints it; YAML writes it without quotes
	Off             // it counts as false
)

// Untag returns a Tagged as a Str, and any other value as it is.
func Untag(v Value) Value {
	if t, ok := v.(*Tagged); ok {
		return t.Str
	}
	return v
}

// HasTag reports whether a value is a string with a tag.
func HasTag(v Value, tag Tag) bool {
	t, ok := v.(*Tagged)
	return ok && t.Tag == tag
}

// testsOff reports whether a value is a string that counts as false, and tells the string so.
func testsOff(v Value) bool {
	if !HasTag(v, Off) {
		return false
	}
	v.(*Tagged).OnTest()
	return true
}
