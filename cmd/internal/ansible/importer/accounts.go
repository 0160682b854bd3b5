package importer

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file converts the Ansible modules for users and ssh keys.

func convertUser(c *conversion) {
	e := c.main
	if e.text("ensure") == "absent" {
		e.properties = slices.DeleteFunc(e.properties, func(p playbook.Pair) bool { return !slices.Contains([]string{"user", "ensure", "remove_home"}, p.Key) })
		return
	}
	if e.get("ensure") == nil {
		e.unset("remove_home")
	}
	if e.get("create_home") == nil { // Ansible also creates homes for system accounts and existing users
		e.set("create_home", word("true"))
	}
	c.checkAccount()
	if groups := e.get("groups"); groups != nil {
		c.convertGroups(groups)
	}
	if code, ok := wholeExpression(c.text("generate_ssh_key")); ok {
		kind, _ := toExpression(str(cmp.Or(c.text("ssh_key_type"), "rsa")))
		e.set("ssh_key_pair", str("{{ "+kind+" if "+enclose(code)+" | bool else omit }}"))
	} else if c.truth(false, "generate_ssh_key") {
		e.set("ssh_key_pair", str(cmp.Or(c.text("ssh_key_type"), "rsa")))
	}
}

// usualShells matches the login shells installed on every machine.
var usualShells = model.Pattern(`^$|/(sh|bash|false|nologin)$`)

// checkAccount adds remarks or a manual decision where settle may set up the account differently than Ansible.
func (c *conversion) checkAccount() {
	e := c.main
	isOwnGroup := func(t *playbook.Task) bool {
		return t.Module == "group" && playbook.TextOf(t.Argument("name")) == e.text("user")
	}
	switch {
	case c.Argument("generate_ssh_key") != nil && c.truth(false, "force"):
		c.decide("with force it makes a new key in each run: write a user with ssh_key_pair, which keeps an existing key")
	case e.get("group") == nil && slices.ContainsFunc(c.draft.Tasks[:max(0, slices.Index(c.draft.Tasks, c.Task))], isOwnGroup):
		c.decide("a group of its name exists. Ansible then gives a new user the primary group users, and settle that group: write the group that is meant")
	case !usualShells().MatchString(c.guess(e.text("shell"))):
		c.remark("settle refuses a shell that is not installed.")
	}
	c.addRemark("A new user without a password has * in place of ! in /etc/shadow, and joins an existing group of its name in place of users.")
	c.addRemark("The missing home of an existing user gets the mode 0700, and no files of /etc/skel.")
}

// convertGroups converts `groups` and `append`. Without `append`, Ansible removes the user from all other groups.
func (c *conversion) convertGroups(groups *yaml.Node) {
	e := c.main
	if groups.Kind == yaml.ScalarNode && !ansiblecfg.IsTemplate(groups.Value) {
		names := list()
		for name := range strings.FieldsSeq(strings.ReplaceAll(groups.Value, ",", " ")) {
			names.Content = append(names.Content, str(name))
		}
		e.set("groups", names)
	}
	var conditions []string
	if code, ok := wholeExpression(groups.Value); ok && strings.Contains(code, "omit") {
		conditions = append(conditions, enclose(code)+" != omit")
	}
	if code, ok := wholeExpression(c.text("append")); ok {
		conditions = append(conditions, "not "+enclose(strings.ReplaceAll(code, "omit", "false"))+" | bool")
	} else if c.truth(false, "append") {
		return
	}
	e.set("only_groups", word("true"))
	if conditions != nil {
		e.set("only_groups", str("{{ "+strings.Join(conditions, " and ")+" }}"))
	}
}

func convertKey(c *conversion) {
	if key := c.guess(c.main.text("key")); strings.HasPrefix(key, "http") || strings.Contains(key, "'url'") {
		c.decide("settle takes no key from a URL, whose owner could add keys at any time: put the key into the project")
	}
	c.takeComment()
	switch {
	case c.main.get("path") != nil:
		c.decide("Ansible gives the file and its directory to the user, with the modes 0600 and 0700: write an authorized_key with path, and a file for each mode that is meant")
	case c.main.text("ensure") == "absent":
	case c.main.get("comment") == nil && len(c.Notify) > 0:
		c.decide("Ansible also notifies its handler when only the comment of the key differs: write an authorized_key, with comment if that is meant")
	default:
		c.addRemark("An authorized_key keeps the modes of an existing .ssh and its file, and without comment, the comment of a key that is there. Ansible set them.")
	}
}

// commentedKey matches a single ssh key without options or Jinja, and captures the key's comment.
var commentedKey = model.Pattern(`^(?:ssh|ecdsa|sk)-[\w@.-]+ +[\w+/=]+ +([^{\s][^{\n]*)\n?$`)

// takeComment copies the ssh key's trailing comment to the `comment` property, because Ansible overwrites a differing
// comment on the host.
func (c *conversion) takeComment() {
	e := c.main
	m := commentedKey().FindStringSubmatch(e.text("key"))
	if m != nil && e.get("comment") == nil && e.text("ensure") != "absent" {
		e.set("comment", str(strings.Join(strings.Fields(m[1]), " ")))
	}
}

func convertKnownHost(c *conversion) {
	if c.main.get("path") == nil {
		c.main.set("user", str(cmp.Or(c.user, "root")))
	} else {
		c.checkPath("path")
	}
	if c.main.text("ensure") == "absent" {
		c.remark("Ansible also left the previous file, with .old after its name.")
	}
	c.user = ""
}
