package passwd

import (
	"slices"
	"testing"
)

func TestParseReadsFilesAsTheSystemDoes(t *testing.T) {
	table := Parse(
		"# a comment\n\nana:x:1000:1000:Ana:/home/ana:/bin/sh\nana:x:7:7:::\n+@admins::::::\nbroken:x:a:b:::\nben:hash:1001:27:::",
		"sudo:x:27:ana,ben\nana:x:1000:\n+:::\n", "ana:!hash:1:0:9:7::1:\n")
	want := []User{
		{Name: "ana", UID: 1000, GID: 1000, Comment: "Ana", Home: "/home/ana", Shell: "/bin/sh", Password: "!hash", Expires: 1, PasswordSet: 1, Ageing: Ageing{0, 9, 7, Never}},
		{Name: "ben", UID: 1001, GID: 27, Password: "hash", Expires: Never, Ageing: NoLimits},
	}
	if !slices.EqualFunc(table.Users(), want, func(got *User, want User) bool { return *got == want }) {
		t.Errorf("users are %+v", table.Users())
	}
	if table.Group("27") != table.Group("sudo") || table.GroupName(5) != "5" || !slices.Equal(table.Memberships("ben"), []string{"sudo"}) {
		t.Errorf("groups are %+v", table.groups)
	}
}

// A directory that ignores case answers with a name that was not asked for.
func TestAnAnswerInAnotherSpellingFindsItsName(t *testing.T) {
	directory := map[string]*User{"ana": {Name: "Ana@EXAMPLE.ORG"}, "ben": {Name: "ben"}}
	query := func(names []string) (found []*User, _ error) {
		for _, name := range names {
			if u := directory[name]; u != nil {
				found = append(found, u)
			}
		}
		return found, nil
	}
	got, err := askFor([]string{"ana", "ben", "new"}, nil, query, func(u *User) [2]string { return [2]string{u.Name, FormatID(u.UID)} })
	if _, asked := got["new"]; err != nil || got["ana"] != directory["ana"] || got["ben"] != directory["ben"] || !asked || got["new"] != nil {
		t.Errorf("got %v, %v", got, err)
	}
}
