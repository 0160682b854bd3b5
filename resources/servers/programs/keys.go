package programs

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/user"
)

// The scripts of authorized_key and known_host edit ssh key files. This file validates and registers the declared keys at
// load time, which a script cannot do. keyguards.go checks the changes.

const propertyKey = "key"

// keyLine is a line of authorized_keys or of known_hosts.
type keyLine struct {
	marker, hosts string // known_hosts only
	rest          string // the remaining fields, in authorized_keys format
}

func (k *kind) parseKey(line string) (l keyLine) {
	if k.Keys == program.LoginKeys {
		return keyLine{rest: line}
	}
	l.marker, l.hosts, l.rest = sshkeys.CutHosts(line)
	return l
}

// name returns the key's marker and fingerprint, or "" if the line has no key.
func (l keyLine) name() string {
	return strings.TrimSpace(l.marker + " " + sshkeys.Fingerprint(l.rest))
}

// algorithm returns the type of the key, such as ssh-ed25519.
func (l keyLine) algorithm() string { return cmp.Or(strings.Fields(sshkeys.KeyOf(l.rest))...) }

func (l keyLine) comment() string {
	words := strings.Fields(strings.TrimPrefix(l.rest, sshkeys.OptionsOf(l.rest)))
	return strings.Join(words[min(2, len(words)):], " ")
}

func (r *resource) textOf(property string) string {
	v, _ := r.valueOf(property)
	return r.toVariable(v)
}

// listKeys returns the declared keys with all their options.
func (r *resource) listKeys() (keys []keyLine) {
	options := strings.Join(sshkeys.Lines(r.textOf("options")), ",")
	for _, line := range r.listKeyLines() {
		keys = append(keys, r.parseKey(sshkeys.AddOptions(options, line)))
	}
	return keys
}

func (r *resource) listKeyLines() []string {
	return sshkeys.Lines(strings.ReplaceAll("\n"+r.textOf(propertyKey), "\n\ufeff", "\n"))
}

// nameHolder returns the identity properties other than `key`, such as the user or host.
func (r *resource) nameHolder() string {
	var words []string
	for _, property := range r.Identity {
		text := r.textOf(property)
		if property == "host" {
			text = strings.ToLower(text)
		}
		if property != propertyKey && text != "" {
			words = append(words, text)
		}
	}
	return strings.Join(words, " ")
}

// nameKeys returns one object name for all of the resource's keys, which are changed and rolled back together. The name
// ignores comments, options and order.
func (r *resource) nameKeys() string {
	var names []string
	for _, key := range r.listKeys() {
		names = append(names, cmp.Or(key.name(), "("+r.id+")")) // the value may not be known yet
	}
	if r.textOf(cmp.Or(r.Identity...)) == "" { // the user or host may not be known yet
		names = append(names, "("+r.id+")")
	}
	return strings.TrimSpace(r.nameHolder() + " " + strings.Join(toSet(names), ","))
}

// decodeKeys validates the keys, and registers them and their part of the key file as managed objects.
func (r *resource) decodeKeys(b *model.Body) {
	if r.Keys == "" || b.Off {
		return
	}
	if b.Has(propertyKey) {
		r.checkKeys(b)
	}
	r.keyed[r.id] = r
	r.claimKeys(b)
	name, piece := r.textOf("user"), model.Piece(r.id)
	file := path.Join(user.AssumeHome(name), ".ssh/known_hosts")
	switch {
	case r.Keys == program.LoginKeys && name == "": // the user is not known yet
		return
	case r.Keys == program.LoginKeys:
		file = path.Join(path.Dir(file), "authorized_keys")
		r.Logins.Order(b, name, r.Absent)
	case name == "":
		file = "/etc/ssh/ssh_known_hosts"
	}
	if file = cmp.Or(r.textOf("path"), file); path.IsAbs(file) {
		b.Owns("", model.PathObject(file), piece)
	}
	if r.Keys == program.LoginKeys && r.textOf("path") == "" {
		b.Owns("user", user.KeyList(name), piece)
	}
}

func (r *resource) checkKeys(b *model.Body) {
	lines := r.listKeyLines()
	if len(lines) == 0 { // perhaps from an empty variable
		b.Refuse(propertyKey, "it has no key", "write a public key, or skip the resource with when")
	}
	for i, key := range r.listKeys() {
		property, err := propertyKey, cmp.Or(sshkeys.Check(r.parseKey(lines[i]).rest), r.checkHosts(key))
		if err == nil {
			property, err = "options", checkOptions(key)
		}
		if err == nil {
			continue
		}
		message := err.Error()
		if len(lines) > 1 {
			message = fmt.Sprintf("key %d: %s", i+1, message)
		}
		b.Refuse(property, message, model.SuggestionOf(err))
		return // a pasted private key would cause one error per line
	}
}

// checkOptions validates a key after the resource's `options` were added to it.
func checkOptions(key keyLine) error {
	if key.name() == "" {
		return model.NewAdvice("sshd ignores a key with a blank between its options, or with an open quote", `write a list, such as [restrict, 'from="192.0.2.7,192.0.2.8"']`)
	}
	return sshkeys.Check(key.rest)
}

// checkHosts validates a known_hosts line, and rejects a line for a different host.
func (r *resource) checkHosts(key keyLine) error {
	host := strings.ToLower(r.textOf("host"))
	switch {
	case !slices.Contains([]string{"", "@cert-authority", "@revoked"}, key.marker):
		return model.NewAdvice(fmt.Sprintf("ssh does not know the marker %q", key.marker), "write @cert-authority or @revoked")
	case r.Keys == program.HostKeys && sshkeys.OptionsOf(key.rest) != "":
		return model.NewAdvice("the key of a host takes no options", "write the line that ssh-keyscan prints")
	case host == "", len(key.listHosts()) == 0, slices.Contains(key.listHosts(), host):
		return nil
	}
	return model.NewAdvice(fmt.Sprintf("the line is for %q, and not for %q", key.hosts, host), "correct the host, or begin the line with the type of the key")
}

// listHosts returns the line's host names, or nil if they are hashed.
func (l keyLine) listHosts() []string {
	if l.hosts == "" || l.hosts[0] == '|' {
		return nil
	}
	return strings.Split(strings.ToLower(l.hosts), ",")
}

// showKeys formats `@diff` lines with fingerprints in place of keys. It omits hashed host names, whose salt differs on each
// call.
func (r *resource) showKeys(diff []string) string {
	var text strings.Builder
	for _, line := range diff {
		key := r.parseKey(line[1:])
		words := slices.Concat([]string{line[:1] + "key"}, strings.Fields(key.marker), sshkeys.Without([]string{key.rest}, nil))
		if strings.HasPrefix(key.hosts, "|") {
			words = append(words, "(hashed name)")
		}
		text.WriteString(strings.Join(words, " ") + "\n")
	}
	return text.String()
}
