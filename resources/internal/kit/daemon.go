package kit

import "github.com/settle-cm/settle/model"

// UnitReverser is the name of the reverser of units.
const UnitReverser = "service"

// gateSoftware matches the units and packages of sshd, sudo, PAM, the firewall and the network.
var gateSoftware = model.Pattern(`^(openssh|sshd?|dropbear|sudo|pam|libpam|sssd|nslcd|systemd-logind|` +
	`ufw|firewalld|nftables|ip6?tables|netfilter-persistent|fail2ban|` +
	`net|network|networking|NetworkManager|systemd-networkd|netplan|ifupdown|dhcpcd|wg-quick|wireguard|openvpn|tailscaled?)($|[-.@:0-9])`)

// CanCloseLogin reports whether a change of the unit or the package of a name can close a login.
func CanCloseLogin(name string) bool { return gateSoftware().MatchString(name) }

// PartDaemon is the part of a unit that may end with its package. An undo starts it again if it ran, and never stops it.
const PartDaemon = "daemon"

// UnitSubject returns a part of a unit.
func UnitSubject(unit, part string) model.Subject {
	return model.Subject{Object: model.UnitObject(unit), Part: part, Reverser: UnitReverser, IsGate: CanCloseLogin(unit)}
}
