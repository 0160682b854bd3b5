package kit

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

// readGrants parses the access rules in a sudo or sshd configuration file. It returns nil for other files.
func (e *Env) readGrants(s model.UndoTarget, have disk.State) (grants []model.Grant) {
	program, split := model.FindGrantor(s.Name), splitSudoRule
	if program == "" || have.Kind != disk.Regular || have.Size > maxInState || s.Part != model.Whole {
		return nil
	}
	if program == "sshd" {
		split = splitSSHRule
	}
	file, err := e.Disk.Open(s.Name)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(file) // computing the file's digest reports any read error
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") && !isMatch(`^#(include|\d)`, words[0]) {
			continue
		}
		names, rest := split(words)
		denies := program == "sshd" && strings.EqualFold(words[0], "DenyUsers")
		for _, name := range names {
			for _, user := range listGranted(name) { // Rule has owner and mode, which can invalidate the file
				grants = append(grants, model.Grant{Program: program, User: user, Denies: denies, Rule: fmt.Sprintf("%s %s %o %d %d", name, rest, have.Mode, have.UID, have.GID)})
			}
		}
	}
	return grants
}

// splitSudoRule splits a sudoers line into the users or groups that it applies to, and the rest. A general setting has the
// name "".
func splitSudoRule(words []string) (names []string, rest string) {
	line := strings.NewReplacer(" , ", ",", ", ", ",", " ,", ",").Replace(strings.Join(words, " "))
	first, rest, _ := strings.Cut(strings.TrimPrefix(line, "Defaults:"), " ")
	if isMatch(`^(Defaults|(Cmnd|Cmd|Host|Runas)_Alias)`, first) {
		return []string{""}, line
	}
	return strings.Split(first, ","), rest
}

// splitSSHRule is like splitSudoRule, for sshd_config. AllowUsers also counts as a general setting, because without it
// everyone may log in.
func splitSSHRule(words []string) (names []string, rest string) {
	switch users := slices.Sorted(slices.Values(words[1:])); {
	case users == nil:
	case strings.EqualFold(words[0], "AllowUsers"):
		return append([]string{""}, users...), words[0]
	case strings.EqualFold(words[0], "DenyUsers"):
		return users, words[0]
	}
	return []string{""}, strings.Join(words, " ")
}

// listGranted expands a user, %group or pattern in a rule into values for Grant.User.
func listGranted(name string) []string {
	if group, ok := strings.CutPrefix(name, "%"); ok {
		return append([]string{""}, accounts.ListMembers(group)...)
	}
	if user, _, _ := strings.Cut(name, "@"); name == "" || isMatch(`^[a-z_][\w.-]*$`, user) {
		return []string{user}
	}
	return []string{model.Anyone}
}

func isMatch(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }

// warnOfGrants returns a warning that lists the users who regain access when an automatic undo restores the file.
func (r *pathReturn) warnOfGrants(have disk.State) []string {
	if !r.IsAutomatic || have.Kind != disk.Regular {
		return nil
	}
	users := r.listAdmitted(have)
	if users == nil {
		return nil
	}
	return []string{fmt.Sprintf("%s admits %s again", r.Name, strings.Join(users, ", "))}
}

// listReentries returns the ssh keys and the sudo or sshd access that restoring the file brings back.
func (r *pathReturn) listReentries(have disk.State, ahead *model.PlannedState) (reentries []model.Reentry) {
	now, next := r.env.readGrants(r.UndoTarget, have), r.Former.Grants
	groups := append(listExtraGroups("AllowGroups", next, now), listExtraGroups("DenyGroups", now, next)...)
	for _, user := range slices.Concat(r.listAdmitted(have), listWidenedSudoRules(now, next), groups) {
		reentries = append(reentries, model.Reentry{Account: user, File: r.Name})
	}
	if r.Account == "" || r.was.Kind != disk.Regular {
		return reentries
	}
	former := r.content
	if r.was.Copy != "" {
		former, _ = os.ReadFile(filepath.Join(r.Dir, r.was.Copy)) // Run reports the error
	}
	file, _ := r.env.ReadFile(ahead, r.Name) // an unreadable file counts as having no keys
	return append(reentries, sshkeys.ListReentries(r.Account, file.Text, string(former))...)
}

// listExtraGroups returns each %group that the sshd setting keyword lists in grants, but not in others.
func listExtraGroups(keyword string, grants, others []model.Grant) []string {
	known := listSSHGroups(keyword, others)
	return slices.DeleteFunc(listSSHGroups(keyword, grants), func(g string) bool { return slices.Contains(known, g) })
}

func listSSHGroups(keyword string, grants []model.Grant) (groups []string) {
	for _, g := range grants {
		words := strings.Fields(g.Rule)
		if g.Program != "sshd" || len(words) < 4 || !strings.EqualFold(words[0], keyword) {
			continue
		}
		for _, group := range words[1 : len(words)-3] { // the rule ends in the file's mode, owner and group
			groups = append(groups, "%"+group)
		}
	}
	return groups
}

// listAdmitted returns the users whom the snapshot of the file allows by name, and the current file does not.
func (r *pathReturn) listAdmitted(have disk.State) (users []string) {
	now := r.env.readGrants(r.UndoTarget, have)
	for _, g := range slices.Concat(r.Former.Grants, now) {
		isNamed := g.IsPersonal() && strings.HasPrefix(g.Rule, g.User) // skip group rules: membership may have changed
		other := now
		if g.Denies {
			other = r.Former.Grants
		}
		if isNamed && !slices.Contains(users, g.User) && !slices.ContainsFunc(other, func(o model.Grant) bool { return o.User == g.User && o.Denies == g.Denies }) {
			users = append(users, g.User)
		}
	}
	return users
}
