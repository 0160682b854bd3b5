package guess

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/login/sshd"
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

// ExplainLockOut returns why settle undo leaves an object.
func ExplainLockOut(name string) string {
	return name + " runs settle, and could lose access; let another admin undo this"
}

// GuardGates returns the reverser of paths, for which settle undo leaves the files of sudo and sshd that its caller needs.
func GuardGates(db *passwd.Database, paths model.Reverser) model.Reverser {
	return model.Reverser{Describe: paths.Describe, Return: func(r model.Return) model.Spec {
		if r.IsAutomatic || r.Part != model.Whole || model.FindGrantor(r.Name) == "" && filepath.Base(r.Name) != "authorized_keys" {
			return paths.Return(r)
		}
		return &gateReturn{paths.Return(r), db, r, paths}
	}}
}

// gateReturn judges the files as the whole undo leaves them, because a rule may return in another file.
type gateReturn struct {
	model.Spec
	db    *passwd.Database
	ret   model.Return
	paths model.Reverser
}

// Check keeps a file that the caller needs, and warns where that is not known.
func (g *gateReturn) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d, err := g.Spec.Check(ctx, ask)
	caller := passwd.CallerBehindSu()
	if passwd.IsRootOverSSH() && caller == "" {
		caller = "root"
	}
	if err != nil || !d.Act || caller == "" {
		return d, err
	}
	groups, _ := listGroups(ctx, g.db, caller) // rules that name the user are judged without them
	isNeeded, warnings := false, []string(nil)
	switch program := model.FindGrantor(g.ret.Name); {
	case program == "":
		warnings = g.judgeKeys(ctx, caller)
		if warnings != nil && !g.ret.IsForced {
			return model.Decision{Keep: caller + " runs settle, and would lose a key; undo --force takes it all the same"}, nil
		}
	case program == "sshd":
		isNeeded, warnings = g.judgeSSHD(caller, groups)
	case caller != "root":
		isNeeded, warnings = g.judgeSudo(ctx, caller, groups)
	}
	if isNeeded {
		return model.Decision{Keep: ExplainLockOut(caller)}, nil
	}
	d.Warnings = append(d.Warnings, warnings...)
	return d, nil
}

// judgeKeys warns when the caller loses a key, because settle cannot know which ones the caller still has.
func (g *gateReturn) judgeKeys(ctx context.Context, caller string) []string {
	t, err := g.db.Read(ctx, model.Ask{}, passwd.Names{})
	if err != nil || t.User(caller) == nil || g.ret.Name != filepath.Join(t.User(caller).Home, ".ssh/authorized_keys") {
		return nil
	}
	now, _ := os.ReadFile(g.ret.Name) // a missing file loses no key
	if len(sshkeys.Without(sshkeys.Lines(string(now)), sshkeys.Lines(string(kit.FormerContent(g.ret.Former))))) == 0 {
		return nil
	}
	return []string{caller + " loses a key, so your next login may fail; try one before you log out"}
}

func (g *gateReturn) judgeSSHD(caller string, groups []string) (isNeeded bool, warnings []string) {
	dir, former := strings.TrimSuffix(filepath.Dir(g.ret.Name), "/sshd_config.d"), sshd.Overlay(g.ret.Paths)
	now, next := sshd.Read(g.ret.Name, dir), sshd.Overlay{g.ret.Name: g.ret.Former}.Read(g.ret.Name, dir)
	changes := func(key string) bool {
		pick := func(all sshd.Config) string {
			return fmt.Sprint(slices.DeleteFunc(slices.Clone(all), func(s sshd.Line) bool { return s.Key != strings.ToLower(key) }))
		}
		return pick(now) != pick(next)
	}
	admits := func(p sshd.Overlay, groups []string) bool {
		return p.Read(dir+"/sshd_config", dir).ResolveClient(findClient()).Judge(caller, groups).Excludes == ""
	}
	for _, key := range strings.Fields("Port ListenAddress AddressFamily PermitRootLogin PasswordAuthentication PubkeyAuthentication AuthenticationMethods AuthorizedKeysFile AuthorizedKeysCommand TrustedUserCAKeys") {
		if changes(key) {
			warnings = append(warnings, fmt.Sprintf("%s changes %s, so your next login may fail; try one before you log out", g.ret.Name, key))
		}
	}
	isAdmitted := admits(former, groups)
	if returning, ok := g.db.FindReturningGroups(caller); ok {
		isAdmitted = isAdmitted || admits(former, returning)
	}
	return slices.ContainsFunc([]string{"AllowUsers", "AllowGroups", "DenyUsers", "DenyGroups"}, changes) && admits(nil, groups) && !isAdmitted, warnings
}

func (g *gateReturn) judgeSudo(ctx context.Context, caller string, groups []string) (isNeeded bool, warnings []string) {
	rank := func(rule model.Grant) int {
		name, _, _ := strings.Cut(rule.Rule, " ")
		if rule.Program != "sudo" || rule.User != caller && rule.User != model.Anyone && !slices.ContainsFunc(groups, func(group string) bool { return name == "%"+group }) {
			return 0
		}
		return rankSudoRule(rule.Rule)
	}
	best, returning := 1, g.listReturningRules()
	for _, rule := range returning {
		if rule.User != model.Anyone { // an alias may lack the caller
			best = max(best, rank(rule))
		}
	}
	now, _ := g.paths.Describe(ctx, g.ret.Subject, "") // the step has just read the file
	for _, rule := range now.Grants {
		if rank(rule) > 0 && !slices.Contains(returning, rule) {
			isNeeded = isNeeded || rank(rule) > best
			warnings = []string{fmt.Sprintf("%s loses a rule that %s may need; try sudo before you log out", g.ret.Name, caller)}
		}
	}
	return isNeeded, warnings
}

// listReturningRules leaves out other files with a dot in their name, as sudo does.
func (g *gateReturn) listReturningRules() (rules []model.Grant) {
	for name, former := range g.ret.Paths {
		if name == g.ret.Name || !strings.Contains(filepath.Base(name), ".") {
			rules = append(rules, former.Grants...)
		}
	}
	return rules
}

// rankSudoRule returns 3 for a rule that runs settle without a password, 2 for one with a password, and else 1.
func rankSudoRule(rule string) int {
	switch {
	case !regexp.MustCompile(`[ =:,)]ALL(,| #| \d)|(?i:settle)`).MatchString(rule):
		return 1
	case strings.Contains(rule, "NOPASSWD"):
		return 3
	}
	return 2
}
