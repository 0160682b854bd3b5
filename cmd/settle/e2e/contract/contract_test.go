//go:build linux

// Package contract_test holds every resource type, and pairs of types, to the promises that all
// of them make. The cases are in testdata/contract, and in the folders of the library.
package contract_test

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/testdata/tier"
)

func TestMain(m *testing.M) {
	proc.Main()
	settletest.UnlessShort(m, settletest.Main)
}

// readCases returns the cases of all files, by the name of the file without its suffix.
func readCases(t *testing.T) map[string][]typetest.Case {
	t.Helper()
	paths, err := filepath.Glob("../../../../testdata/contract/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	shipped, _ := filepath.Glob("../../../../resources/servers/library/types/*/cases.yaml") // the pattern is valid
	all := map[string][]typetest.Case{}
	for _, path := range append(paths, shipped...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		cases, problems := typetest.ReadCases(strings.TrimPrefix(path, "../../../../"), text)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		all[filepath.Base(strings.TrimSuffix(strings.TrimSuffix(path, ".yaml"), "/cases"))] = cases
	}
	return all
}

// machinesAtOnce is more than the cores of a small runner, because a machine mostly waits.
const machinesAtOnce = 3

// TestContract runs the checks of settle type test, and gives each case the machine that it asks for.
func TestContract(parent *testing.T) {
	all := readCases(parent)
	byMachine := map[string][]func(){}
	for _, file := range slices.Sorted(maps.Keys(all)) { // cases that share a machine meet in the same order each time
		for _, c := range chooseCases(all[file]) {
			name := file + "/" + c.Name
			run := func() { parent.Run(name, func(t *testing.T) { runCase(t, parent, c) }) }
			if c.NeedsMachine() {
				machine := cmp.Or(c.Shares, name)
				byMachine[machine] = append(byMachine[machine], run)
			} else {
				run()
			}
		}
	}
	longestFirst := func(a, b string) int { return cmp.Compare(len(byMachine[b]), len(byMachine[a])) }
	var machines sync.WaitGroup
	room := make(chan struct{}, machinesAtOnce)
	for _, name := range slices.SortedFunc(maps.Keys(byMachine), longestFirst) {
		room <- struct{}{}
		machines.Go(func() {
			defer func() { <-room }()
			for _, run := range byMachine[name] {
				run()
			}
			stopShared(name)
		})
	}
	machines.Wait()
}

// slowCases take many seconds each, so another case stands for their type in the usual tier.
var slowCases = []string{"a certificate through its life", "a checkout through its life"}

// chooseCases returns the cases of one file for the present tier. The usual tier gets the first case that is not slow.
// It also gets the conflicts, which are quick, and the cases for a disposable machine, which have their own switch.
func chooseCases(cases []typetest.Case) []typetest.Case {
	if tier.RunsLong() {
		return cases
	}
	var chosen []typetest.Case
	isCovered := false
	for _, c := range cases {
		switch {
		case c.NeedsMachine(), len(c.Conflict) > 0:
			chosen = append(chosen, c)
		case !isCovered && !slices.Contains(slowCases, c.Name):
			chosen, isCovered = append(chosen, c), true
		}
	}
	return chosen
}

func runCase(t, parent *testing.T, c typetest.Case) {
	t.Helper()
	if !c.NeedsMachine() {
		t.Parallel()
	}
	openPlace(t, parent, c).RunChecks(func(check string, err error) {
		if errors.As(err, new(typetest.Skipped)) && os.Geteuid() != 0 {
			t.Logf("%s is skipped: %v", check, err)
		} else if err != nil {
			t.Errorf("%s: %v", check, err)
		}
	})
}
