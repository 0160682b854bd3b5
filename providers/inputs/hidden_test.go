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

// Releases before 0.13 stored the files of editors in the list of a directory. Here, a second item adds such a file.
func TestStoredSumWithUncountedFilesStaysValid(t *testing.T) {
	t.Parallel()
	dir, m := t.TempDir(), &Memory{}
	write(t, dir, "db/1.sql", "db/.DS_Store")
	find := func(patterns ...string) string {
		found, err := m.Find(t.Context(), Query{ID: "exec#migrate", Dir: dir, Patterns: patterns, Key: key})
		if err != nil {
			t.Fatal(err)
		}
		found.Remember()
		return found.Sum
	}
	stored := find("db", "db/.DS_Store")
	for range 2 { // the second query reads what the first has stored
		if find("db") != stored {
			t.Error("the sum has changed without an edit")
		}
	}
	if write(t, dir, "db/2.sql"); find("db") == stored {
		t.Error("a new file has not changed the sum")
	}
}
