package dnf

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/settle-cm/settle/model/packages"
)

// dnf5 returns a recorded output. The system tests run the program itself only with -roots.
func dnf5(t *testing.T, name string) string {
	t.Helper()
	return recorded(t, "dnf5", name)
}

func recorded(t *testing.T, program, name string) string {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/" + program + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(archive.Files, func(f txtar.File) bool { return f.Name == name })
	if at < 0 {
		t.Fatalf("no output %q", name)
	}
	return string(archive.Files[at].Data)
}

func equal[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(offered{}, locks{})); diff != "" {
		t.Errorf("%s: -want +got\n%s", what, diff)
	}
}

func TestTheAnswersOfDnf5AreRead(t *testing.T) {
	equal(t, "versions", []string{"2.0-1", "1.1-1", "1.0-1"}, makeOffers(parseOffered(dnf5(t, "repoquery")), []string{"tool"}, "")["tool"].Versions)
	equal(t, "list", []offered{{"app", "1-1", "noarch", ""}, {"tool", "1.1-1", "noarch", ""}}, parseList(dnf5(t, "list")))
	installed := packages.Table{"tool": {{Name: "tool", Arch: "noarch", Version: "1.0-1"}}}
	equal(t, "upgrade", []packages.Change{{Name: "tool", Old: "1.0-1", New: "1.1-1"}}, ParseTransaction(dnf5(t, "upgrade"), installed))
	equal(t, "history", []string{"slow"}, ParseHistory(dnf5(t, "history")))
	equal(t, "history of a success", nil, ParseHistory(strings.Replace(dnf5(t, "history"), "Started", "Ok", 1)))
	equal(t, "locks", locks{held: []string{"tool"}, builtIn: []string{"tool", "cf"}, excluded: []string{"cf-0:2-1"}}, parseLocks5(dnf5(t, "versionlock.toml")))
}

func TestTheFailuresOfDnf5AreExplained(t *testing.T) {
	for name, want := range map[string]string{
		"pre-fails": "the %prein script of worse failed",
		"unmet":     "needy-1-1.noarch needs nothing, which no repository provides",
		"protected": "The operation would result in removing the following protected packages: lib",
		"gone":      "Cannot download noarch/gone-1-1.noarch.rpm: All mirrors were tried",
	} {
		output := dnf5(t, name)
		equal(t, name, want, FirstError(output))
		equal(t, name+" only warns", false, onlyWarns(output) || len(Warnings(output)) > 0)
		equal(t, name+" is a stale index", name == "gone", outdated().MatchString(output))
	}
	output := dnf5(t, "post-fails")
	equal(t, "a failed %post only warns", true, onlyWarns(output))
	equal(t, "warnings", []string{
		"kept /etc/cf.conf; the package's is /etc/cf.conf.rpmnew",
		"the %post script of bad failed (exit 7): rpm installed the package all the same",
	}, Warnings(output))
}

// dnf5 takes no "--" before 5.4.3, --allowerasing only after the command, and no \t in a format.
func TestArgumentsSuitEveryDnf5(t *testing.T) {
	install := packages.Request{Removals: true, Install: []packages.Target{{Name: "lib", Version: "1-1", Arch: "x86_64"}, {File: "/a.rpm"}}}
	equal(t, "install", []string{"--setopt=exit_on_lock=True", "install", "--allowerasing", "lib-0:1-1.x86_64", "/a.rpm"}, arguments(install))
	equal(t, "remove", []string{"remove", "lib.i686"}, arguments(packages.Request{Remove: []string{"lib.i686"}})[2:])
	equal(t, "format", false, strings.Contains(offerFormat, `\t`))
}

func TestANameMeansTheNativeArchitecture(t *testing.T) {
	rows := parseOffered("lib\t0:1-1\tx86_64\ta\nlib\t0:2-1\ti686\ta\nlib\t0:3-1\taarch64\ta\nlib\t0:4-1\tsrc\ta\ngame\t0:1-1\ti686\ta\n")
	equal(t, "offers", map[string]packages.Offer{
		"lib":      {Candidate: "1-1", Versions: []string{"1-1"}, Arch: map[string]string{"1-1": "x86_64"}},
		"lib.i686": {Candidate: "2-1", Versions: []string{"2-1"}, Arch: map[string]string{"2-1": "i686"}},
		"game":     {Provides: []string{"game.i686"}},
	}, makeOffers(rows, []string{"lib", "lib.i686", "game"}, "x86_64"))
}

func TestOnlyEnabledRepositoriesNeedAnIndex(t *testing.T) {
	const text = "[a]\r\nenabled=1\r\n[a-debug]\r\nenabled = 0\r\n# enabled=1\n[b-$basearch]\n#enabled=0\n"
	equal(t, "ids", []string{"a", "b-*"}, parseEnabled(text))
}
