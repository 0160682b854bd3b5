package inputs

import "testing"

func TestMatchHidden(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		glob, name string
		want       bool
	}{
		{"**", ".htaccess", true},
		{"**/*", "lib/.well-known/id", true},
		{"**", "lib/main.c", false},
		{"*", ".htaccess", false},
		{"**/*.c", ".main.c", false},
		{"*/dist/**", "web/dist/.nojekyll", true},
		{"*/dist/**", "web/.env", false},
		{"*/**", ".env", false},
		{"**", "lib/.git/config", false},
		{"**", ".well-known/.DS_Store", false},
		{"**", ".main.c.swp", false},
		{"**", ".conf.settle-new", false},
	} {
		if got := MatchHidden(c.glob, c.name); got != c.want {
			t.Errorf("MatchHidden(%q, %q) = %t, want %t", c.glob, c.name, got, c.want)
		}
	}
}
