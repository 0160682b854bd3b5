package condition

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/expr-lang/expr"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// functionOptions defines the functions listed in value.ExtraFunctions.
func functionOptions() []expr.Option {
	unary := new(func(string) string)
	return []expr.Option{
		onStrings("dirname", unary, func(p []string) (any, error) { return path.Dir(trimSlashes(p[0])), nil }),
		onStrings("basename", unary, func(p []string) (any, error) { return basename(p[0]), nil }),
		onStrings("toBase64", unary, func(p []string) (any, error) { return base64.StdEncoding.EncodeToString([]byte(p[0])), nil }),
		onStrings("fromBase64", unary, fromBase64),
		onStrings("sha256", unary, func(p []string) (any, error) {
			sum := sha256.Sum256([]byte(p[0]))
			return hex.EncodeToString(sum[:]), nil
		}),
		onStrings("regexReplace", new(func(string, string, string) string), regexReplace),
		onStrings("regexFind", new(func(string, string) any), regexFind),
		onStrings("regexEscape", unary, func(p []string) (any, error) { return regexp.QuoteMeta(p[0]), nil }),
		onStrings("urlencode", unary, func(p []string) (any, error) { return urlencode(p[0]), nil }),
		onStrings("fromJSON", new(func(string) any), fromJSON),
		expr.Function("toJSON", toJSON, new(func(any) string)),
	}
}

// onStrings defines a function whose arguments are strings.
func onStrings(name string, signature any, call func([]string) (any, error)) expr.Option {
	return expr.Function(name, func(params ...any) (any, error) {
		texts := make([]string, len(params))
		for i, p := range params {
			var ok bool
			if texts[i], ok = p.(string); !ok {
				return nil, newCallError(name+" wants a text, not "+describeType(fmt.Sprintf("%T", p)), "")
			}
		}
		return call(texts)
	}, signature)
}

func newCallError(message, suggestion string) *Error {
	return &Error{Line: 1, Column: 1, Message: message, Suggestion: suggestion}
}

// trimSlashes removes the slashes at the end of a path, as the programs dirname and basename do.
func trimSlashes(name string) string {
	if trimmed := strings.TrimRight(name, "/"); trimmed != "" {
		return trimmed
	}
	return name
}

func basename(name string) string {
	if name == "" {
		return ""
	}
	return path.Base(name)
}

// urlencode encodes every byte that RFC 3986 does not call unreserved.
func urlencode(text string) string {
	const unreserved = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"
	var b strings.Builder
	for _, c := range []byte(text) {
		if strings.IndexByte(unreserved, c) >= 0 {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

func fromBase64(p []string) (any, error) {
	data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(p[0]))
	switch {
	case err != nil:
		return nil, newCallError("fromBase64: "+err.Error(), "")
	case !utf8.Valid(data):
		return nil, newCallError("fromBase64: the result is not UTF-8 text", "keep binary data in a file, and name it under source")
	}
	return string(data), nil
}

func compilePattern(pattern string) (*regexp.Regexp, error) {
	compiled, err := regexp.Compile(pattern)
	if err != nil {
		return nil, newCallError("invalid regular expression: "+strings.TrimPrefix(err.Error(), "error parsing regexp: "), "")
	}
	return compiled, nil
}

// groupMark matches $1, \1, $$ and a lone $ in a replacement.
var groupMark = model.Pattern(`[$\\]\d|\$\$?`)

func regexReplace(p []string) (any, error) {
	pattern, err := compilePattern(p[1])
	if err != nil {
		return nil, err
	}
	replacement := groupMark().ReplaceAllStringFunc(p[2], func(mark string) string {
		if strings.HasSuffix(mark, "$") {
			return "$$"
		}
		if int(mark[1]-'0') > pattern.NumSubexp() {
			err = newCallError("regexReplace: the pattern has no group "+mark[1:], "put the part in parentheses, or write $$ for a dollar")
		}
		return "${" + mark[1:] + "}" // without braces, regexp reads $1x as a group name
	})
	return pattern.ReplaceAllString(p[0], replacement), err
}

// regexFind returns the first match, or its first group if the pattern has one. It returns nil without a match.
func regexFind(p []string) (found any, err error) {
	pattern, err := compilePattern(p[1])
	if err != nil {
		return nil, err
	}
	if m := pattern.FindStringSubmatch(p[0]); m != nil {
		found = m[min(1, len(m)-1)]
	}
	return found, nil
}

func fromJSON(p []string) (any, error) {
	if err := json.Unmarshal([]byte(p[0]), new(json.RawMessage)); err != nil {
		return nil, newCallError("fromJSON: "+err.Error(), "")
	}
	d := json.NewDecoder(strings.NewReader(p[0]))
	d.UseNumber()
	var document any
	err := d.Decode(&document)
	return convertScalars(document, func(v any) any {
		number, ok := v.(json.Number)
		if !ok {
			return v
		}
		if n, isInt := value.ParsePlain(string(number)).(int); isInt {
			return n
		}
		if f, err := number.Float64(); err == nil && strings.ContainsAny(string(number), ".eE") {
			return f
		}
		return string(number) // a float would lose its last digits
	}), err
}

// toJSON encodes a value as JSON. Unquoted YAML scalars such as yes or 1.5 become booleans and numbers.
func toJSON(params ...any) (any, error) {
	if params[0] == nil {
		return nil, newCallError("toJSON got null or a missing key", "write ?? and a default after it")
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(convertScalars(params[0], func(v any) any {
		if truth, ok := value.Truth(v); ok {
			return truth
		}
		if s, ok := v.(value.Spelled); ok && s.How != value.Unsafe && json.Valid([]byte(s.Text)) {
			return json.Number(s.Text)
		}
		return value.Unspell(v)
	}))
	if err != nil {
		return nil, newCallError("toJSON: "+strings.TrimPrefix(err.Error(), "json: "), "")
	}
	return strings.TrimSuffix(b.String(), "\n"), nil
}
