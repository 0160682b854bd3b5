package budget

import (
	"strings"
	"testing"
)

func TestCheckBraces(t *testing.T) {
	atLimit := strings.Repeat("{0,1,2,3,4,5,6,7,8,9}", 7)
	for _, c := range []struct {
		name, glob string
		isRefused  bool
	}{
		{"a usual pattern", "{src,lib}/**/*.{test,spec}.{ts,tsx}", false},
		{"at the limit", atLimit, false},
		{"one more", "{" + atLimit + ",a}", true},
		{"more than an integer holds", strings.Repeat("{a,b}", 64), true},
		{"empty alternatives", strings.Repeat("{,a}", 30), true},
		{"slashes inside the groups", strings.Repeat("{a/b,c}", 30), true},
		{"several groups in each name", strings.Repeat("{a,b}{a,b}{a,b}/", 20), true},
		{"one group in each name", strings.Repeat("{a,b}/", 30), false},
		{"nested groups add up", strings.Repeat("{a,", 30) + strings.Repeat("}", 30), false},
		{"escaped braces", strings.Repeat(`\{a,b\}`, 30), false},
		{"braces in classes", strings.Repeat("[{,}]", 30), false},
		{"unbalanced braces", "},{{", false},
	} {
		if err := CheckBraces(c.glob); (err != nil) != c.isRefused {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}
