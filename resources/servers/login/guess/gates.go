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
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// ExplainLockOut returns the message for a rollback that is skipped because it could lock out the user who runs settle.
func ExplainLockOut(name string) string {
	return name + " runs settle, and could lose access; let another admin undo this"
}

// GuardGates wraps the reverser for paths, so that `settle undo` does not roll back sudoers, sshd or authorized_keys files
// if that would lock out its caller.
func GuardGates(db *passwd.Database, paths model.Reverser) model.Reverser {
	return model.Reverser{Describe: paths.Describe, ListAccounts: paths.ListAccounts, Return: func(r model.Return) model.Spec {
		if r.IsAutomatic || r.Part != model.Whole || model.FindGrantor(r.Name) == "" && filepath.Base(r.Name) != "authorized_keys" {
			return paths.Return(r)
		}
		return &gateReturn{paths.Return(r), db, r, paths}
	}}
}

// gateReturn is the undo step for a file that controls access. It considers all files that the undo restores, since a rule
// may move between files.
type gateReturn struct {
	model.Spec
	db    *passwd.Database
	ret   model.Return
	paths model.Reverser
}

// Check skips the rollback if it would lock out the caller, and warns if that is uncertain.
func (g *gateReturn) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d, err := g.Spec.Check(ctx, ask)
	if d.Act && model.FindGrantor(g.ret.Name) == "sshd" {
		d.Reentries = append(d.Reentries, g.listUnrestricted()...)
	}
	caller := passwd.CallerBehindSu()
	if passwd.IsRootOverSSH() && caller == "" {
		caller = "root"
	}
	if err != nil || !d.Act || caller == "" {
		return d, err
	}
	groups, _ := listGroups(ctx, g.db, caller) // on error, only rules for the user are evaluated
	isNeeded, warnings := false, []string(nil)
	switch program := model.FindGrantor(g.ret.Name); {
	case program == "":
		warnings = g.judgeKeys(ctx, caller)
		if warnings != nil && !g.ret.IsForced {
			return model.Decision{
				Keep: caller + " runs settle, and would lose a key; undo --force takes it all the same",
			}, nil
		}
	case program == "sshd":
		isNeeded, warnings = g.judgeSSHD(caller, groups)
	case caller != "root":
		isNeeded, warnings = g.judgeSudo(ctx, caller, groups)
	}
	if isNeeded {
		return model.Decision{Keep: ExplainLockOut(caller)}, nil
	}
	d.Warn(warnings...)
	return d, nil
}

// listUnrestricted returns the access that the rollback restores by removing sshd's only AllowUsers or
// AllowGroups.
func (g *gateReturn) listUnrestricted() (reentries []model.Reentry) {
	dir := strings.TrimSuffix(filepath.Dir(g.ret.Name), "/sshd_config.d")
	now, next := sshd.Read(dir+"/sshd_config", dir), sshd.Overlay(g.ret.Paths).Read(dir+"/sshd_config", dir)
	for _, keyword := range now.ListLifted(g.ret.Name, next) {
		reentries = append(reentries, model.Reentry{Account: "the users outside " + keyword, File: g.ret.Name})
	}
	return reentries
}

// judgeKeys warns if the rollback removes any of the caller's authorized keys, since it is unknown which private keys the
// caller has.
func (g *gateReturn) judgeKeys(ctx context.Context, caller string) []string {
	t, err := g.db.Read(ctx, model.Ask{}, passwd.Names{})
	if err != nil || t.User(caller) == nil || g.ret.Name != filepath.Join(t.User(caller).Home, ".ssh/authorized_keys") {
		return nil
	}
	now, _ := os.ReadFile(g.ret.Name) // a missing file has no keys to lose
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
	for key := range strings.FieldsSeq("Port ListenAddress AddressFamily PermitRootLogin PasswordAuthentication PubkeyAuthentication AuthenticationMethods AuthorizedKeysFile AuthorizedKeysCommand TrustedUserCAKeys") {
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
		if rule.User != model.Anyone { // an alias may not include the caller
			best = max(best, rank(rule))
		}
	}
	now, _ := g.paths.Describe(ctx, g.ret.UndoTarget, "") // Check has just read the file successfully
	for _, rule := range now.Grants {
		if rank(rule) > 0 && !slices.Contains(returning, rule) {
			isNeeded = isNeeded || rank(rule) > best
			warnings = []string{fmt.Sprintf("%s loses a rule that %s may need; try sudo before you log out", g.ret.Name, caller)}
		}
	}
	return isNeeded, warnings
}

// listReturningRules returns the rules in the files that the undo restores. Like sudo, it skips files with a dot in their
// name, except this step's file.
func (g *gateReturn) listReturningRules() (rules []model.Grant) {
	for name, former := range g.ret.Paths {
		if name == g.ret.Name || !strings.Contains(filepath.Base(name), ".") {
			rules = append(rules, former.Grants...)
		}
	}
	return rules
}

// rankSudoRule returns 3 if a rule allows running settle without a password, 2 if with a password, and otherwise 1.
func rankSudoRule(rule string) int {
	switch {
	case !regexp.MustCompile(`[ =:,)]ALL(,| #| \d)|(?i:settle)`).MatchString(rule):
		return 1
	case strings.Contains(rule, "NOPASSWD"):
		return 3
	}
	return 2
}
