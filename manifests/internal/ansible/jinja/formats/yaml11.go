package formats

import (
	"fmt"
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// timestamp matches a YAML 1.1 timestamp. The groups capture the date, time, fractional seconds and time zone.
var timestamp = model.Pattern(`^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt]|[ \t]+)(\d\d?)(:\d\d:\d\d)(?:\.(\d*))?(?:[ \t]*(Z|([-+])(\d\d?)(?::(\d\d))?))?)?$`)

// ReadDate parses a YAML 1.1 date or timestamp. It returns nil for any other scalar.
func ReadDate(word string) py.Value {
	m := timestamp().FindStringSubmatch(word)
	if m == nil {
		return nil
	}
	text := fmt.Sprintf("%s-%02s-%02s", m[1], m[2], m[3])
	if m[4] != "" {
		text += fmt.Sprintf(" %02s%s", m[4], m[5])
	}
	if micro := (m[6] + "000000")[:6]; micro != "000000" {
		text += "." + micro
	}
	if m[7] != "" {
		sign := "+"
		if m[8] == "-" && strings.Trim(m[9]+m[10], "0") != "" {
			sign = "-"
		}
		text += fmt.Sprintf("%s%02s:%02s", sign, m[9], m[10])
	}
	return &py.Tagged{Str: py.Str(text), Tag: py.Date}
}

// ReadNumber parses a YAML 1.1 number, including forms such as 0644, 1_000 and 1:30. It returns nil for infinity and for
// numbers that exceed 64 bits.
func ReadNumber(word string) py.Value {
	word = strings.ReplaceAll(word, "_", "")
	if first, rest, isSexagesimal := strings.Cut(word, ":"); isSexagesimal {
		total, operator := parseNumber(first), "+"
		if strings.HasPrefix(word, "-") {
			operator = "-"
		}
		const longest = 24 // more digits may not fit into 64 bits
		if total == nil || len(word) > longest {
			return nil
		}
		for part := range strings.SplitSeq(rest, ":") {
			total = py.Arithmetic(operator, py.Arithmetic("*", total, py.Int(60)), parseNumber(part))
		}
		return total
	}
	if n, err := strconv.ParseInt(word, 0, 64); err == nil {
		return py.Int(n)
	}
	if !strings.Contains(word, ".") {
		return nil
	}
	return parseNumber(word)
}
