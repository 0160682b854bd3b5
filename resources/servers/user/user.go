// Package user implements the `user` resource type: local accounts and their ssh keys. Package resources registers it;
// probe, programs and survey use its helpers. Start at [Type], then decide.go.
//
// The "caller" is the user who runs settle, and "guards" are the checks that refuse to lock the caller out. A "leaver" is a
// user who was removed from the manifest.
package user

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/guess"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// Type returns the user type.
func Type(env *kit.Env, db *passwd.Database) model.Type {
	return model.Type{
		Name:    "user",
		Meaning: "a local account, with its groups, password and ssh keys",
		More: `A property that is not given is not changed. Files and commands that name the user wait for it without require. An account of a directory service can join local groups and get ssh_keys. Its other properties are never changed, and no local account of its name is created while the directory answers.

settle refuses to lock out the user who runs it through sudo: to remove or lock the account, to revoke its last key, to remove a password that sudo asks for, or to take it out of sudo or wheel. A run over ssh may do all but the removal once its --next-login has worked for another admin. It also refuses to lock out root over ssh while no other admin can log in.`,
		Example:    "- deploy: {shell: /bin/bash, groups: [adm]}\n- shop: {system: true, shell: /usr/sbin/nologin}",
		Properties: properties,
		Decode:     func(b *model.Body) model.Spec { return decode(env, db, b) },
		Remove:     func(left model.Leftover) model.Spec { return remove(env, db, left) },
		Close:      func(left model.Leftover) model.Spec { return closeAccount(env, db, left) },
		Usage: model.Usage{
			Access: findAccess,
			EndSessions: func(ctx context.Context, left model.Leftover) (bool, error) {
				return endSessions(ctx, db, left.Name)
			},
		},
		ReadSigns:  func(ctx context.Context) []model.Sign { return guess.ReadSigns(ctx, env, db) },
		LocksOut:   true,
		ReadAdmins: func(ctx context.Context) []model.Admin { return readAdmins(ctx, env, db) },
	}
}

func decode(env *kit.Env, db *passwd.Database, b *model.Body) model.Spec {
	name, property := passwd.DecodeName(b)
	u := &user{
		env: env, db: db, name: name, uid: db.DecodeID(b, "uid"), group: b.Text("group"), groups: b.Texts("groups"),
		shell: decodePath(b, "shell", "/bin/bash"), home: decodePath(b, "home", "/home/"+name), password: decodePassword(b),
		keys: decodeKeys(b), hasKeys: b.Has("ssh_keys"), locked: b.OptionalBool("locked"), createHome: b.OptionalBool("create_home"),
		absent: b.Text("ensure") == "absent", system: b.Bool("system"), removeHome: b.Bool("remove_home"),
		onlyGroups: b.Bool("only_groups") && b.Has("groups"), keyPair: b.Text("ssh_key_pair"), ageing: decodeAgeing(b),
		labelsByPolicy: true,
	}
	if b.Has("comment") {
		u.comment = new(strings.TrimSuffix(b.Text("comment"), "\n"))
		refuseSeparators(b, "comment", *u.comment)
	}
	refuseGroups(b)
	if name == "root" && b.Bool("locked") {
		b.Warn("locked", "a locked root runs no cron jobs", `to end its logins, set password: "*" and ssh_keys: []`)
	}
	spec := &passwd.Spec{
		DB: db, Account: model.UserObject(name), Names: passwd.Names{Users: []string{name}},
		Timeout: b.Duration("timeout"), Sensitive: b.Bool("sensitive"), Decide: u.decide,
	}
	b.Provides(passwd.Everyone())
	if name == "root" && (passwd.IsRootOverSSH() && u.mayLoseLogin() || u.ageing.setsLimit()) {
		waitForAdmins(b)
	}
	b.Prune.EndsLogins = u.absent || b.Bool("locked")
	if u.absent {
		b.Removes(property, spec.Account)
	} else {
		b.Owns(property, spec.Account, model.Whole)
		spec.Names.Groups = u.claim(b)
		u.claimAccess(b)
	}
	if !b.Off {
		db.Expect(spec.Names)
		u.expectLabels()
		db.DeclareLogin(name, u.endsLogin)
	}
	return spec.Drive()
}

// claim declares the user's dependencies and the objects that it creates. It returns the groups to look up.
func (u *user) claim(b *model.Body) []string {
	for _, group := range u.groups {
		b.Needs(model.GroupObject(group))
	}
	if u.hasOwnGroup() {
		b.Provides(model.GroupObject(u.name))
	} else {
		b.Needs(model.GroupObject(u.group))
	}
	if u.shell != "" {
		b.Needs(model.PathObject(u.shell))
		b.Objects.Uses = []string{u.shell}
	}
	home := u.assumeHome()
	if u.makesHome() || u.hasKeys || u.needsHome() {
		b.Needs(model.PathObject(path.Dir(home)))
		b.Provides(model.PathObject(home))
	}
	if u.hasKeys {
		b.Owns("ssh_keys", model.PathObject(path.Join(home, keyDirectory, keyFile)), model.Whole)
		b.Owns("ssh_keys", KeyList(u.name), model.Whole)
	}
	if u.keyPair != "" {
		u.claimPair(b, home)
	}
	return append([]string{cmp.Or(u.group, u.name)}, u.groups...)
}

func decodePath(b *model.Body, property, example string) string {
	text := b.Text(property)
	if text == "" {
		return ""
	}
	if !path.IsAbs(text) {
		b.Refuse(property, fmt.Sprintf("%q is not an absolute path", text), "write the whole path, such as "+example)
	}
	refuseSeparators(b, property, text)
	return path.Clean(text)
}

func refuseSeparators(b *model.Body, property, text string) {
	if strings.Contains(text, ":") || strings.ContainsFunc(text, unicode.IsControl) {
		b.Refuse(property, "/etc/passwd cannot hold a colon or a control character", "leave it out of the value")
	}
}

func refuseGroups(b *model.Body) {
	for _, property := range []string{"group", "groups"} {
		for _, v := range b.Each(property) {
			switch {
			case strings.Contains(v.Text, ","):
				b.RefuseAt(v.Pos, property, fmt.Sprintf("%q is not one group", v.Text), "write a list: groups: ["+v.Text+"]")
			case strings.HasPrefix(v.Text, "-") || strings.Contains(v.Text, ":") || strings.ContainsFunc(v.Text, unicode.IsControl):
				b.RefuseAt(v.Pos, property, fmt.Sprintf("%q is not a valid group name", v.Text), "write the name or the gid of a group")
			}
		}
	}
	if b.Bool("only_groups") && !b.Values["only_groups"].Default && !b.Has("groups") {
		b.Refuse("only_groups", "only_groups needs groups", "to take the user out of all groups, write groups: []")
	}
}

// cryptHash matches the hashes of crypt(5) that name their method.
var cryptHash = model.Pattern(`^\$(2[abxy]\$[0-9]{2}\$[./0-9A-Za-z]{53}|(1|5|6|7|y|gy|sha1|sm3|sm3y)\$[!-9;-~]*\$[./0-9A-Za-z]{22,})$`)

func decodePassword(b *model.Body) string {
	text := b.Text("password")
	switch {
	case text == "" || text == noPassword:
		return text
	case strings.HasPrefix(text, "!") && (strings.Trim(text, "!*") == "" || cryptHash().MatchString(text[1:])):
		b.Refuse("password", "a hash does not start with an exclamation mark here", `write "*" for no password, or set locked: true`)
	case !cryptHash().MatchString(text):
		b.Refuse("password", "it is not a crypt hash, and settle takes no password in clear text", "write the output of: openssl passwd -6")
	}
	b.Secrets = append(b.Secrets, text)
	return text
}

func decodeKeys(b *model.Body) (keys []string) {
	for _, v := range b.Each("ssh_keys") {
		lines := sshkeys.Lines(model.DecodeText(v.Text))
		if len(lines) == 0 { // possibly an accidentally empty variable
			b.RefuseAt(v.Pos, "ssh_keys", "the text has no key", "to revoke all keys, write ssh_keys: []")
		}
		for i, line := range lines {
			if err := sshkeys.Check(line); err != nil {
				message := err.Error()
				if len(lines) > 1 {
					message = fmt.Sprintf("key %d: %s", i+1, message)
				}
				b.RefuseAt(v.Pos, "ssh_keys", message, model.SuggestionOf(err))
				break // a pasted private key would cause one error per line
			}
			if !slices.Contains(keys, line) {
				keys = append(keys, line)
			}
		}
	}
	return keys
}
