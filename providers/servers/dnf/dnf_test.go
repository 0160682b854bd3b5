package dnf

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model/packages"
)

func TestSplitNameKnowsArchitectures(t *testing.T) {
	for name, want := range map[string][2]string{
		"glibc.i686": {"glibc", "i686"}, "glibc": {"glibc", ""}, "python3.11": {"python3.11", ""}, "python3.11.x86_64": {"python3.11", "x86_64"},
	} {
		if base, arch := SplitName(name); base != want[0] || arch != want[1] {
			t.Errorf("SplitName(%q) is %q, %q", name, base, arch)
		}
	}
}

func TestParseTable(t *testing.T) {
	table := ParseTable("kernel\tx86_64\t5.14-1\nkernel\tx86_64\t5.14-2\ngpg-pubkey\t(none)\t1-1\nnginx\tx86_64\t1:1.20-1\nzero\tnoarch\t0:2-1\n")
	markHeld(table, parseVersionlock("# comment\n!other-0:1-1.*\nnginx-1:1.20-1.*\nremoved-0:1-1.*\n\n"))
	markHeld(table, parseLocks5("[[packages]]\nname = \"zero\"\n[[packages.conditions]]\nkey = \"evr\"\ncomparator = \"=\"\n").held)
	want := packages.Table{
		"kernel": {
			{Name: "kernel", Arch: "x86_64", Version: "5.14-1", State: packages.Installed},
			{Name: "kernel", Arch: "x86_64", Version: "5.14-2", State: packages.Installed},
		},
		"nginx":   {{Name: "nginx", Arch: "x86_64", Version: "1:1.20-1", State: packages.Installed, Held: true}},
		"zero":    {{Name: "zero", Arch: "noarch", Version: "2-1", State: packages.Installed, Held: true}},
		"removed": {{Name: "removed", Arch: "noarch", Held: true}},
	}
	if diff := cmp.Diff(want, table); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestParseHistoryNamesOnlyWhatWasInterrupted(t *testing.T) {
	const output = "Transaction ID : 14\nReturn-Code    : %s\nCommand Line   : -y upgrade slow\nPackages Altered:\n" +
		" ** Upgrade  slow-tool-1:1.1-1.noarch @test\n ** Upgraded slow-tool-1.0-1.noarch @@System\n ** Install  lib-1.0-1.x86_64 @test\n"
	if diff := cmp.Diff([]string{"slow-tool", "lib"}, ParseHistory(fmt.Sprintf(output, "Failure: 1"))); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
	if names := ParseHistory(fmt.Sprintf(output, "Success")); names != nil {
		t.Errorf("a transaction that ended well leaves %q", names)
	}
}

func TestOffersAreSortedByVersion(t *testing.T) {
	got := makeOffers(parseOffered("tool\t0:1.0-1\n\ntool\t0:1.10-1\ntool\t0:1.9-1\ntool\t0:1.9-1\nprovides-app\t0:1-1\n"), []string{"tool", "tool.i686", "app"}, "")
	offer := packages.Offer{Candidate: "1.10-1", Versions: []string{"1.10-1", "1.9-1", "1.0-1"}}
	if diff := cmp.Diff(map[string]packages.Offer{"tool": offer, "tool.i686": offer}, got); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestParseTransactionReadsEveryKindOfChange(t *testing.T) {
	installed := packages.Table{
		"curl":  {{Name: "curl", Arch: "x86_64", Version: "7.0-1"}},
		"tool":  {{Name: "tool", Arch: "noarch", Version: "1:2.0-1"}},
		"moved": {{Name: "moved", Arch: "x86_64", Version: "1-1"}},
		"rpm":   {{Name: "rpm", Arch: "x86_64", Version: "4-1"}},
	}
	want := []packages.Change{
		{Name: "app", New: "1.0-1"},
		{Name: "old-app", Old: "0.9-1"},
		{Name: "a-package-with-a-long-name", New: "1.0-123"},
		{Name: "curl", Old: "7.0-1", New: "7.1-1"},
		{Name: "moved", Old: "1-1", New: "2-1"},
		{Name: "apache2", Old: "2.4-1"},
		{Name: "php", Old: "8.2-1"},
		{Name: "php.i686", Old: "8.2-1"},
		{Name: "tool", Old: "1:2.0-1", New: "1.0-1"},
	}
	const dnf4 = `Last metadata expiration check: 0:00:13 ago on Mon Dec 21 06:44:31 2026.
Dependencies resolved.
================================================================================
 Package        Architecture       Version               Repository        Size
================================================================================
Installing:
 app            noarch             1.0-1                 test             6.2 k
     replacing  old-app.noarch 0.9-1
Installing dependencies:
 a-package-with-a-long-name
                noarch             1.0-123               test             6.2 k
Upgrading:
 curl           x86_64             7.1-1                 test             6.2 k
     replacing  curl.x86_64 7.0-1
 moved          noarch             2-1                   test             6.2 k
Removing:
 apache2        x86_64             2.4-1                 @test              12  
Removing dependent packages:
 php            x86_64             8.2-1                 @test              12  
 php            i686               8.2-1                 @test              12  
Downgrading:
 tool           noarch             1.0-1                 test             6.2 k

Transaction Summary
================================================================================
Install  2 Packages
`
	// dnf5 writes every epoch and has a row with all columns for what is replaced.
	const dnf5 = `Package                      Arch   Version    Repository      Size
Installing:
 app                         noarch 0:1.0-1    test         6.2 KiB
   replacing old-app         noarch 0:0.9-1    <unknown>   12.0   B
Installing dependencies:
 a-package-with-a-long-name  noarch 0:1.0-123  test         6.2 KiB
Upgrading:
 curl                        x86_64 0:7.1-1    test         6.2 KiB
   replacing curl            x86_64 0:7.0-1    <unknown>   12.0   B
 moved                       noarch 0:2-1      test         6.2 KiB
Removing:
 apache2                     x86_64 0:2.4-1    test        12.0   B
Removing dependent packages:
 php                         x86_64 0:8.2-1    test        12.0   B
 php                         i686   0:8.2-1    test        12.0   B
Downgrading:
 tool                        noarch 0:1.0-1    test         6.2 KiB
   replacing tool            noarch 1:2.0-1    <unknown>   12.0   B

Transaction Summary:
 Installing:         2 packages
`
	for name, output := range map[string]string{"dnf 4": dnf4, "dnf5": dnf5} {
		if diff := cmp.Diff(want, ParseTransaction(output, installed)); diff != "" {
			t.Errorf("%s: -want +got\n%s", name, diff)
		}
	}
}

func TestFirstErrorNamesTheCause(t *testing.T) {
	for output, want := range map[string]string{
		"Error: \n Problem: conflicting requests\n  - nothing provides /bin/sh needed by slow-1.0-1.noarch\n(try to add": "slow-1.0-1.noarch needs /bin/sh, which no repository provides",
		"Error: \n Problem: x\n  - package rival-1.0-1.noarch conflicts with app provided by app-1.0-1.noarch\n":         "package rival-1.0-1.noarch conflicts with app provided by app-1.0-1.noarch",
		"No match for argument: nosuch\nError: Unable to find a match: nosuch\n":                                         "Unable to find a match: nosuch",
		"error: %prein(tf-1-1.noarch) scriptlet failed, exit status 1\nFailed:\n  tf-1-1.noarch\n":                       "the %prein script of tf failed",
		"However, you do not have any GPG public keys installed. You need\nusername: \n":                                 "dnf has no key to check signatures with: set gpgkey of the repository, or run rpm --import",

		"Error in PREIN scriptlet in rpm package bad\nFailed:\n  bad-1-1.noarch\n":  "the %prein script of bad failed",
		">>> Error in %pre scriptlet: a-b-0:1-1.noarch\nTransaction failed: Rpm\n":  "the %pre script of a-b failed",
		"Package a.rpm is not signed\nError: GPG check FAILED\n":                    "a.rpm is not signed, and its repository has gpgcheck",
		"Public key for a.rpm is not installed. Failing\nError: GPG check FAILED\n": "a.rpm is not signed with the key of its repository",
		"": "dnf gave no reason",
	} {
		if got := FirstError(output); got != want {
			t.Errorf("FirstError(%q) is %q, want %q", output, got, want)
		}
	}
}
