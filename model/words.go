package model

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"sync"
)

// CountNoun returns "1 problem", "2 problems".
func CountNoun(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if strings.HasSuffix(noun, "sh") {
		noun += "e"
	} else if stem, ok := strings.CutSuffix(noun, "ry"); ok {
		noun = stem + "rie"
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// ListSome joins the first texts of a list, at most limit, and counts the others: "a, b and 3 more".
func ListSome(texts []string, limit int) string {
	if n := len(texts) - limit; n > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:limit], ", "), n)
	}
	return strings.Join(texts, ", ")
}

// Wrap breaks a text at spaces into lines of at most width bytes.
func Wrap(text string, width int) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		if line != "" && len(line)+1+len(word) > width {
			lines, line = append(lines, line), ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	return append(lines, line)
}

// WithoutPath returns an error of a file without operation and path: the caller names the
// path as the user wrote it.
func WithoutPath(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path.Err
	}
	return err
}

// Pattern returns a function that compiles a regular expression on first use. Most
// runs need few of them, and compiling all would slow down every start.
func Pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
