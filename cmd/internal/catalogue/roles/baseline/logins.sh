#!/bin/sh
# Fails when another file overrides a setting of the role. $1 names the setting.
set -eu
export LC_ALL=C

case $1 in
passwords)
  # sshd -T evaluates a block only for one user and address. The debug output names the files that it reads.
  # shellcheck disable=SC2016 # $0 is awk's
  /usr/sbin/sshd -T -dd 2>&1 >/dev/null | tr -d '\r' | sed -n 's/^debug2: load_server_config: filename //p' | sort -u | xargs -r -d '\n' awk '
    FNR == 1 { is_in_block = 0 }
    { line = tolower($0) }
    line ~ /^[ \t]*match[ \t=]/ { is_in_block = 1 }
    is_in_block && line ~ /^[ \t]*passwordauthentication[ \t=]+"?yes/ {
      print "a Match block allows passwords at " FILENAME ":" FNR "; delete that line and run systemctl reload ssh, or give baseline match_passwords: true"
      exit 1
    }' || exit 1
  ;;
never_ban)
  shift
  spared=$(fail2ban-client get sshd ignoreip 2>/dev/null) || exit 0 # the check of fail2ban tells of that
  # fail2ban prints an address in its own form.
  python3 -I - "$spared" "$@" <<'END'
import ipaddress, sys
for address in sys.argv[2:]:
    network = ipaddress.ip_network(address, strict=False)
    if network.prefixlen and not {str(network), str(network.network_address)} & set(sys.argv[1].split()):
        sys.exit(f"fail2ban would ban {address}; see grep -r ^ignoreip /etc/fail2ban, and delete the line that overrides baseline.local")
END
  ;;
esac
