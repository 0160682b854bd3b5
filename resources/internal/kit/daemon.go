package kit

import "github.com/settle-cm/settle/model"

// UnitReverser is the name of the model.Reverser that snapshots and restores services for undo.
const UnitReverser = "service"

// gateSoftware matches the units and packages of sshd, sudo, PAM, the firewall and the network.
var gateSoftware = model.Pattern(`^(openssh|sshd?|dropbear|sudo|pam|libpam|sssd|nslcd|systemd-logind|` +
	`ufw|firewalld|nftables|ip6?tables|netfilter-persistent|fail2ban|` +
	`net|network|networking|NetworkManager|systemd-networkd|netplan|ifupdown|dhcpcd|wg-quick|wireguard|openvpn|tailscaled?)($|[-.@:0-9])`)

// CanCloseLogin reports whether changing the named service or package could lock users out.
func CanCloseLogin(name string) bool { return gateSoftware().MatchString(name) }

// PartDaemon is the UndoTarget.Part for a service that may stop when its package is removed. Undo restarts the service
// if it was running, and never stops it.
const PartDaemon = "daemon"

// UnitSubject returns the undo target for one aspect of a service, such as PartDaemon.
func UnitSubject(unit, part string) model.UndoTarget {
	return model.UndoTarget{
		Object: model.UnitObject(unit), Part: part, Reverser: UnitReverser, IsGate: CanCloseLogin(unit),
	}
}
