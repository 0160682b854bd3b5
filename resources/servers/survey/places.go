package survey

import (
	"regexp"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

const (
	unitDir    = "/etc/systemd/system"
	crontabDir = "/var/spool/cron/crontabs"
)

// roots are the directories that are scanned recursively.
var roots = []string{
	"/etc", "/usr/local/bin", "/usr/local/sbin", "/usr/local/etc", "/usr/local/share/ca-certificates", "/usr/local/lib/systemd",
	"/usr/lib/systemd/system", "/usr/share/keyrings", "/srv", "/opt", "/var/www", crontabDir,
}

// standardDirs exist on every system, although no package lists them.
var standardDirs = []string{"/mnt", "/media", "/usr/local", "/usr/local/lib", "/usr/local/share"}

// inHomes are the patterns scanned in each home, besides its dotfiles and shell scripts.
var inHomes = []string{".ssh", ".aws", ".config/rclone", ".config/systemd", "bin", "scripts", "*compose.y*ml", "[^.]*/*compose.y*ml"}

func patterns(words string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return compilePatterns(strings.Fields(words)...) })
}

var (
	// neverCopied matches paths that are never captured, even if named on the command line.
	neverCopied = patterns(`/etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/machine-id /etc/ssh/ssh_host_* /proc /sys /dev`)
	ofOtherType = patterns(`/etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/subuid /etc/subgid /etc/alternatives`)
	identity    = patterns(`/etc/machine-id /etc/machine-info /etc/hostname /etc/hosts /etc/resolv.conf /etc/fstab /etc/crypttab /etc/mdadm/mdadm.conf
		/etc/ssh/ssh_host_* /etc/network/interfaces* /etc/netplan/* /etc/systemd/network/* /etc/NetworkManager/system-connections/*
		/etc/iscsi/initiatorname.iscsi /etc/udev/rules.d/70-persistent-* /etc/docker/key.json /etc/settle/*key* /etc/settle-fleet/*`)
	personalKey = model.Pattern(`/\.ssh/(id_[^/]*|known_hosts)$`)
	derived     = patterns(`/etc/rc0.d /etc/rc1.d /etc/rc2.d /etc/rc3.d /etc/rc4.d /etc/rc5.d /etc/rc6.d /etc/rcS.d /etc/mtab /etc/adjtime
		/etc/.git* /etc/.etckeeper /etc/.java /etc/.updated /etc/.pwd.lock
		/etc/ld.so.cache /etc/mailcap /etc/aliases.db /etc/postfix/*.db /etc/security/opasswd /etc/udev/hwdb.bin /etc/console-setup/cached_*
		/etc/lvm/archive /etc/lvm/backup /etc/apparmor.d/cache /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/java /etc/ssl/*/ssl-cert-snakeoil.*
		/etc/ufw/*.rules.2* /etc/apt/apt.conf.d/01autoremove-kernels /etc/apt/*cloud-init* /etc/systemd/*/snap.* /etc/systemd/*/snap-* /etc/udev/rules.d/70-snap.*
		/etc/mysql/debian.cnf /opt/containerd`)
	derivedName = model.Pattern(`(~|^(passwd|g?shadow|group|sub[ug]id)-|\.(bak|backup|old|orig|original|dist|save|sw[op]|pyc|pid|distUpgrade|dpkg-\w+|ucf-\w+)|\.(bak|old|orig|backup)[._-]?\d[\d._-]*|\.20\d\d-?\d\d-?\d\d)$|` +
		`^(__pycache__|lost\+found|\.settle-.*|\..*(history|hst|hsts)|\.(viminfo|rnd|Xauthority|selected_editor|sudo_as_admin_successful|motd_shown|zcompdump.*|cloud-locale-test.skip))$`)

	dataDir  = model.Pattern(`(?i)^(uploads?|data|cache|logs?|tmp|temp|backups?|dumps?|storage|sessions|media|v?mail|maildir|node_modules|.+\.git)$`)
	dataFile = model.Pattern(`\.(log|log\.\d+|sqlite3?|db|db-wal|db-shm|rdb|jnl|dump|tar|t?gz|xz|zst|bz2|zip|deb)$`)

	// notFollowed matches paths that are skipped even if a found file mentions them.
	notFollowed = patterns(`/proc /sys /dev /run /tmp /var/tmp /boot /snap /usr/share/doc /usr/include /usr/src /usr/lib/modules /var/lib/settle`)
	// alwaysPrivate matches files that normally have a restrictive mode, so the mode does not suggest a secret.
	alwaysPrivate = patterns(`/etc/sudoers /etc/sudoers.d */.vimrc */.ssh/config */pg_hba.conf ` + crontabDir)
)
