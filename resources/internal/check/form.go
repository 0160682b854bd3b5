package check

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// fields is a health check's settings by name, serialized as one "NAME LENGTH VALUE" line per value. Nothing is escaped, so
// that redaction can find secrets and values need not be UTF-8.
type fields map[string][]string

func (f fields) encode() (form []byte) {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		for _, text := range f[name] {
			form = fmt.Appendf(form, "%s %d %s\n", name, len(text), text)
		}
	}
	return form
}

func decodeFields(form []byte) (fields, error) {
	f := fields{}
	for rest := string(form); rest != ""; {
		words := strings.SplitN(rest, " ", 3)
		if len(words) < 3 {
			return nil, errUnreadable
		}
		name, tail := words[0], words[2]
		length, err := strconv.Atoi(words[1])
		if err != nil || length < 0 || length >= len(tail) {
			return nil, errUnreadable
		}
		f[name] = append(f[name], tail[:length])
		rest = tail[length+1:]
	}
	return f, nil
}

// text returns the value of a single-valued field.
func (f fields) text(name string) string { return strings.Join(f[name], "") }

func (f fields) numbers(name string) (numbers []int, err error) {
	for _, text := range f[name] {
		n, err := strconv.Atoi(text)
		if err != nil {
			return nil, errUnreadable
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}

// formatSet returns the numbers as strings, sorted and without duplicates.
func formatSet(numbers []int) (texts []string) {
	for _, n := range slices.Compact(slices.Sorted(slices.Values(numbers))) {
		texts = append(texts, strconv.Itoa(n))
	}
	return texts
}
