package dpkg

import (
	"slices"
	"testing"
	"time"
)

// The zone moves two hours east after the first run.
const log = `2025-03-02 10:00:00 startup archives unpack
2025-03-02 10:00:01 install nginx:amd64 <none> 1
2025-03-02 10:00:09 status installed nginx:amd64 1
2025-03-02 12:30:00 status triggers-pending man-db:amd64 1
2025-03-02 12:30:00 startup packages remove
2025-03-02 12:30:04 remove ed:amd64 1 <none>
`

func TestWasWriting(t *testing.T) {
	at := func(clock string) time.Time {
		moment, _ := time.Parse(time.DateTime, "2025-03-02 "+clock)
		return moment
	}
	db := &Database{byName: map[string]*Package{"nginx": {Name: "nginx", scripts: func() string { return "" }}}}
	db.history = history{steps: map[int64][]*Package{}, installed: map[string]time.Time{}, removed: map[string]time.Time{}, lastWrite: at("10:30:04.5")}
	events := parseLog(log)
	correctZones(events, db.lastWrite, func(event) time.Time { return at("10:00:02") })
	for _, e := range events {
		db.addEvent(e)
	}
	for _, c := range []struct {
		name, clock string
		want        bool
	}{
		{"/etc/any", "10:00:05", true},
		{"/etc/nginx/link", "10:00:09.5", true},
		{"/etc/any", "10:00:09.5", false},
		{"/etc/nginx/link", "10:15:00", false},
		{"/etc/any", "10:30:02", true},
		{"/etc/shells", "10:30:04.4", true},
		{"/etc/shells", "10:30:04.6", false},
	} {
		if db.WasWriting(c.name, at(c.clock)) != c.want {
			t.Errorf("%s at %s: want %v", c.name, c.clock, c.want)
		}
	}
}

func TestAccountsOfAScript(t *testing.T) {
	words := listAccountWords("p", "# adduser eve\n_USERNAME=\"${RET:-ftp}\"\nadduser --gecos 'the backup' \\\n --system mail\necho deploy\n")
	for name, want := range map[string]bool{"ftp": true, "mail": true, "eve": false, "backup": false, "deploy": false} {
		if slices.Contains(words, name) != want {
			t.Errorf("%s: want %v in %q", name, want, words)
		}
	}
}
