package journal

import "testing"

func TestOnlyAGroupOfOneUserIsPrivate(t *testing.T) {
	t.Parallel()
	const ana = "ana:x:1000:1000::/home/ana:/bin/sh\n"
	for name, c := range map[string]struct {
		passwd, groups string
		want           bool
	}{
		"as useradd makes it":     {ana, "ana:x:1000:\n", true},
		"the user as its member":  {ana, "ana:x:1000:ana\n", true},
		"another member":          {ana, "ana:x:1000:ana,ben\n", false},
		"another user's primary":  {ana + "ben:x:1001:1000::/home/ben:/bin/sh\n", "ana:x:1000:\n", false},
		"a group for all users":   {ana, "users:x:1000:\n", false},
		"of a directory service":  {ana, "", false},
		"not the user's own":      {"ana:x:1000:100::/home/ana:/bin/sh\n", "ana:x:1000:\n", false},
		"a second name of the id": {ana, "ana:x:1000:\nstaff:x:1000:ben\n", false},
	} {
		if got := isPrivateGroup(c.passwd, c.groups, 1000, 1000); got != c.want {
			t.Errorf("%s: private is %v", name, got)
		}
	}
}
