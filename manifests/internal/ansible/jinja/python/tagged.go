package python

// Tagged is a string with a Tag. Operations that ignore the tag treat it as a Str, and return untagged results.
type Tagged struct {
	Str
	Tag Tag
}

// Tag marks a string for special treatment.
type Tag uint8

// The tags.
const (
	Kept Tag = iota // output of a filter such as to_json; never parsed back into a list or map
	Date            // a date or a time as Python prints it; YAML writes it without quotes
)

// Untag converts a Tagged to a Str, and returns other values unchanged.
func Untag(v Value) Value {
	if t, ok := v.(*Tagged); ok {
		return t.Str
	}
	return v
}

// HasTag reports whether v is a string with the given tag.
func HasTag(v Value, tag Tag) bool {
	t, ok := v.(*Tagged)
	return ok && t.Tag == tag
}
