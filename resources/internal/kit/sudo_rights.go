package kit

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// sudoRight is one command of a sudo rule, or one member of an alias.
type sudoRight struct {
	name       string // the user, group or alias that the rule applies to; for the member of an alias, that member
	scope      string // the rule up to its list, without spaces and without the tag NOPASSWD
	item       string
	noPassword bool
}

// sudoRule splits a Grant.Rule into the text before its list, and the list. The file's mode and owner are dropped.
var sudoRule = model.Pattern(`^([^=]*= *(?:\([^)]*\) *)?(?:[A-Z_]+: *)*)(.*) \d+ \d+ \d+$`)

// listWidenedSudoRules returns the users, groups and alias members that may gain a right when a sudo file changes from
// present to next. It compares text, so a rule that is only spelled differently counts too.
func listWidenedSudoRules(present, next []model.Grant) (names []string) {
	before, after := listSudoRights(present), listSudoRights(next)
	scopes := map[string]bool{}
	for right := range after {
		scopes[right.scope] = true
		all := right
		all.item = "ALL"
		if !right.isDenial() && !right.isIn(before) && !all.isIn(before) {
			names = append(names, right.name)
		}
	}
	for right := range before {
		if right.isDenial() && scopes[right.scope] && !after[right] {
			names = append(names, right.name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (r sudoRight) isDenial() bool { return strings.HasPrefix(r.item, "!") }

// isIn reports whether rights has r, or the same right without a password.
func (r sudoRight) isIn(rights map[sudoRight]bool) bool {
	wider := r
	wider.noPassword = true
	return rights[r] || rights[wider]
}

func listSudoRights(grants []model.Grant) map[sudoRight]bool {
	rights := map[sudoRight]bool{}
	for _, g := range grants {
		parts := sudoRule().FindStringSubmatch(g.Rule)
		if g.Program != "sudo" || parts == nil || strings.HasPrefix(g.Rule, " Defaults") {
			continue
		}
		name, _, _ := strings.Cut(strings.TrimSpace(g.Rule), " ")
		right := sudoRight{
			name:       name,
			scope:      strings.NewReplacer(" ", "", "NOPASSWD:", "").Replace(parts[1]),
			noPassword: strings.Contains(parts[1], "NOPASSWD:"),
		}
		for right.item = range strings.SplitSeq(parts[2], ",") {
			if strings.HasSuffix(name, "_Alias") {
				right.name = right.item
			}
			rights[right] = true
		}
	}
	return rights
}
