package filters

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"hash"
	"html"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func encodingFilters() table {
	digestBy := func(name string) py.Method {
		return onText("", func(s string, _ py.Params) string { return digest(name, s) })
	}
	escape := plain(func(v py.Value) py.Value {
		if py.Is[py.Markup](v) {
			return v
		}
		return py.Markup(html.EscapeString(py.Text(v)))
	})
	return table{
		"b64encode": onText("encoding", func(s string, p py.Params) string {
			refuseEncoding(p)
			return base64.StdEncoding.EncodeToString([]byte(s))
		}),
		"b64decode": onText("encoding", decodeBase64),
		"hash":      onText("hashtype", func(s string, p py.Params) string { return digest(p.Str(0, "sha1"), s) }),
		"md5":       digestBy("md5"), "sha1": digestBy("sha1"), "checksum": digestBy("sha1"),
		"to_uuid":   onText("", toUUID),
		"urlencode": plain(encodeURL),
		"escape":    escape, "e": escape,
		"safe": plain(func(v py.Value) py.Value { return py.Markup(py.Text(v)) }),

		"to_json": withTextKeys(py.Define("indent sort_keys ensure_ascii separators", toJSON)),
		"to_nice_json": withTextKeys(py.Define("indent sort_keys ensure_ascii", func(v py.Value, p py.Params) py.Value {
			return toJSON(v, py.Params{p.Or(0, py.Int(4)), p.Or(1, py.Bool(true)), p[2], py.Strings([]string{",", ": "})})
		})),
		"tojson": py.Define("indent", func(v py.Value, p py.Params) py.Value {
			text := py.String(toJSON(v, py.Params{p[0], py.Bool(true), nil, nil}))
			return py.Markup(strings.NewReplacer("<", `\u003c`, ">", `\u003e`, "&", `\u0026`, "'", `\u0027`).Replace(text))
		}),
		"to_yaml": py.Define("indent width sort_keys explicit_start default_flow_style", toYAML),
		"to_nice_yaml": py.Define("indent width sort_keys explicit_start", func(v py.Value, p py.Params) py.Value {
			return toYAML(v, py.Params{p.Or(0, py.Int(4)), p[1], p[2], p[3], py.Bool(false)})
		}),
		"from_json": plain(func(v py.Value) py.Value { return formats.ReadJSON(py.String(v)) }),
		"from_yaml": plain(func(v py.Value) py.Value {
			if s, ok := py.Unmark(v).(py.Str); ok {
				return formats.ReadYAML(string(s))
			}
			return v
		}),
	}
}

func refuseEncoding(p py.Params) {
	if name := p.Str(0, "utf-8"); !strings.EqualFold(name, "utf-8") {
		panic(py.Errorf("the encoding %q is not supported", name))
	}
}

func decodeBase64(s string, p py.Params) string {
	refuseEncoding(p)
	data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(s), ""))
	if err != nil {
		panic(py.Errorf("%v", err))
	}
	if !utf8.Valid(data) {
		panic(py.Errorf("the result is not UTF-8 text").Suggest("copy a binary file with source"))
	}
	return string(data)
}

func digest(name, s string) string {
	newHash := map[string]func() hash.Hash{
		"md5": md5.New, "sha1": sha1.New, "sha224": sha256.New224, "sha256": sha256.New, "sha384": sha512.New384, "sha512": sha512.New,
	}[name]
	if newHash == nil {
		panic(py.Errorf("the hash %q is not supported", name).Suggest("use md5, sha1, sha224, sha256, sha384 or sha512"))
	}
	h := newHash()
	_, _ = h.Write([]byte(s)) // hash writes never fail
	return hex.EncodeToString(h.Sum(nil))
}

// toUUID returns the version 5 UUID of s in Ansible's namespace.
func toUUID(s string, _ py.Params) string {
	const namespace = "\x36\x1e\x6d\x51\xfa\xec\x44\x4a\x90\x79\x34\x13\x86\xda\x8e\x2e"
	b := sha1.Sum([]byte(namespace + s))
	b[6], b[8] = b[6]&0x0f|0x50, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}

func encodeURL(v py.Value) py.Value {
	var pairs []py.Value
	switch v := v.(type) {
	case *py.Dict:
		pairs = v.Pairs()
	case *py.List:
		pairs = v.Items
	default:
		return py.Str(strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(py.Text(v))))
	}
	fields := make([]string, len(pairs))
	for i, pair := range pairs {
		both := py.Unpack(pair, 2)
		fields[i] = url.QueryEscape(py.Text(both[0])) + "=" + url.QueryEscape(py.Text(both[1]))
	}
	return py.Str(strings.Join(fields, "&"))
}

// toJSON implements to_json. p is indent, sort_keys, ensure_ascii, separators.
func toJSON(v py.Value, p py.Params) py.Value {
	j := formats.JSON{Comma: ", ", Colon: ": ", SortKeys: p.Bool(1), ASCII: py.Truth(p.Or(2, py.Bool(true)))}
	if p.Has(0) {
		j.HasLines, j.Comma, j.Indent = true, ",", indentation(p[0])
	}
	if p.Has(3) {
		both := py.Unpack(p[3], 2)
		j.Comma, j.Colon = py.String(both[0]), py.String(both[1])
	}
	return py.Str(j.Write(v))
}

// toYAML implements to_yaml. p is indent, width, sort_keys, explicit_start, default_flow_style.
func toYAML(v py.Value, p py.Params) py.Value {
	y := formats.YAML{Indent: p.Int(0, 2), Width: p.Int(1, 80), SortKeys: py.Truth(p.Or(2, py.Bool(true))), ExplicitStart: p.Bool(3)}
	if p.Bool(4) {
		y.Flow = formats.FlowAlways
	} else if p.Has(4) {
		y.Flow = formats.FlowNever
	}
	return py.Str(y.Write(v))
}
