package kit

import (
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// PathReverserName is the name of the reverser that describes one entry of a file system.
const PathReverserName = "path"

// gates matches the paths whose change can close a login. Most runs never ask.
var gates = sync.OnceValue(func() *regexp.Regexp {
	const (
		access  = `ssh|dropbear|sudo|doas|pam|security|passwd|shadow|g(roup|shadow)|nsswitch|login\.|nologin|shells|sssd|hosts\.(allow|deny)|selinux|fail2ban`
		network = `ufw|firewalld|nftables|iptables|ip6tables|network|Network|netplan|dhcp|wireguard|wg-quick|openvpn|sysctl`
		folders = `/etc/(default/|sysconfig/|conf\.d/|init\.d/|systemd/)?|.*/systemd/system/([^/]+\.wants/)?(systemd-)?`
	)
	return regexp.MustCompile(`^(` + folders + `)(` + access + `|` + network + `)|/\.ssh(/|$)|^/(root|home(/[^/]+)?)$`)
})

// PathSubject returns the subject for the entry at an absolute path. It does not include what is below a directory.
func PathSubject(path string) model.Subject {
	account := findKeyOwner(path)
	return model.Subject{Object: model.PathObject(path), Reverser: PathReverserName, Account: account, IsGate: account != "" || gates().MatchString(path)}
}

// findKeyOwner returns the user whose authorized keys a file holds, or "".
func findKeyOwner(path string) string {
	const keys = "authorized_"
	dir, name := filepath.Dir(path), filepath.Base(path)
	switch {
	case strings.HasPrefix(filepath.Base(dir), keys): // such as /etc/ssh/authorized_keys/ana
		return name
	case !strings.HasPrefix(name, keys) || filepath.Base(dir) != ".ssh":
		return ""
	}
	home := filepath.Dir(dir)
	if found, _ := files.Look(home); found.UID != 0 { // a home that is missing, or is root's, has only its name
		return accounts.UserName(found.UID)
	}
	return filepath.Base(home)
}
