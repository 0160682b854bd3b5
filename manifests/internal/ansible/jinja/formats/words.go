package formats

import (
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// notString matches the unquoted scalars that PyYAML (YAML 1.1) does not read as strings. The groups match null, true,
// false, a plain decimal number, and all other types.
var notString = model.Pattern(`^(?:(~|null|Null|NULL|)|(yes|Yes|YES|true|True|TRUE|on|On|ON)|(no|No|NO|false|False|FALSE|off|Off|OFF)` +
	`|([-+]?(?:0|[1-9]\d*|\d+\.\d*(?:[eE][-+]\d+)?))` +
	`|([-+]?(?:0b[01_]+|0[0-7_]+|[1-9][\d_]*|0x[[:xdigit:]_]+|[1-9][\d_]*(?::[0-5]?\d)+` +
	`|\d[\d_]*\.[\d_]*(?:[eE][-+]\d+)?|\d[\d_]*(?::[0-5]?\d)+\.[\d_]*|\.(?:inf|Inf|INF))|\.\d[\d_]*(?:[eE][-+]\d+)?|\.(?:nan|NaN|NAN)` +
	`|\d{4}-\d\d-\d\d|\d{4}-\d\d?-\d\d?(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::\d\d)?))?|<<|=))$`)

// ReadWord parses an unquoted YAML scalar as Ansible does. It returns nil for a date, and for a number that is not plain
// decimal or exceeds 64 bits.
func ReadWord(word string) py.Value {
	switch m := notString().FindStringSubmatch(word); {
	case m == nil:
		return py.Str(word)
	case m[2]+m[3] != "":
		return py.Bool(m[2] != "")
	case m[4] != "":
		return parseNumber(word)
	case m[5] != "":
		return nil
	}
	return py.None{}
}

// parseNumber parses a decimal number. It returns nil if the number is too large.
func parseNumber(text string) py.Value {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return py.Int(n)
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, ".eE") {
		return py.Float(f)
	}
	return nil
}

// supported returns v, or panics if v is nil because word could not be parsed.
func supported(v py.Value, word string) py.Value {
	if v == nil {
		panic(py.Errorf("the value %s is not supported", word).Suggest("quote it"))
	}
	return v
}
