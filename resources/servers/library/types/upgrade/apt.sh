# shellcheck shell=sh disable=SC2154 # upgrade.sh sets work
export DEBIAN_FRONTEND=noninteractive DEBIAN_PRIORITY=critical APT_LISTCHANGES_FRONTEND=none APT_LISTBUGS_FRONTEND=none
export NEEDRESTART_MODE=l NEEDRESTART_SUSPEND=1 UCF_FORCE_CONFFOLD=1

find_installed() { dpkg-query -W -f '${db:Status-Status} ${Version}\n' -- "$1" 2>/dev/null | awk '$1 !~ /^(not-installed|config-files)$/ { print $2; exit }'; }

# write_pins forbids each version that a package resource would not accept. The first pin of a version counts, so
# those of the machine follow. Nothing is held, so a killed run leaves no mark.
write_pins() {
  printf '%s\n' "${SETTLE_PINS-}" | while IFS='=' read -r package pattern; do
    if [ -z "$package" ] || [ "$pattern" = '*' ]; then continue; fi
    installed=$(find_installed "$package")
    fits "$installed" "$pattern" || pattern= # the package resource is due, and chooses the version
    apt-cache madison -- "$package" | awk -v name="${package%:*}" '$1 == name || index($1, name ":") == 1 { print $3 }' | while read -r version; do
      [ "$version" = "$installed" ] || fits "$version" "$pattern" || printf 'Package: %s\nPin: version %s\nPin-Priority: -1\n\n' "$package" "$version"
    done
  done
  cat /etc/apt/preferences 2>/dev/null || :
}

# run_apt ARGUMENT… overrides the settings of apt.conf that would change more than was asked for.
run_apt() {
  [ "$SETTLE_PROP_removals$SETTLE_PROP_autoremove" != falsefalse ] || set -- --no-remove "$@"
  apt-get -q -y -o "Dir::Etc::Preferences=$work/preferences" -o "APT::Get::AutomaticRemove=$SETTLE_PROP_autoremove" \
    -o APT::Get::Purge=false -o APT::Ignore-Hold=false -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"
}

simulate() { run_apt -s "$@" >"$work/simulation" 2>&1 || fail "$(find_error "$work/simulation")"; }

# select_security PACKAGE… prints those for which a security suite has a newer version than the installed one.
# The candidate itself may come from another suite, which has overtaken that version.
select_security() {
  [ $# -gt 0 ] || return 0
  apt-cache policy -- "$@" >"$work/offers"
  awk '
    FILENAME ~ /sources$/ {
      if (/^ *-?[0-9]+ /) source = $2 " " $3
      else if ($1 == "release" && tolower($0) ~ /[ ,][anl]=[^,]*-security(,|$)/) secure[source] = 1
      next
    }
    /^[^ ]/ { name = substr($0, 1, length($0) - 1) }
    $1 == "Installed:" { installed = $2 }
    /^ (\*\*\*|   ) [^ ]/ { version = $1 == "***" ? $2 : $1; next }
    secure[$2 " " $3] { print name, version, installed }' "$work/sources" "$work/offers" |
    while read -r package version installed; do
      ! dpkg --compare-versions "$version" gt "$installed" || echo "$package"
    done | sort -u | paste -sd ' '
}

# prepare sets "request" to the arguments of apt-get, and leaves their simulation in a file.
# shellcheck disable=SC2086 # these are lists of words
prepare() {
  write_pins >"$work/preferences"
  request='upgrade --with-new-pkgs'
  [ "$SETTLE_PROP_removals" = false ] || request=dist-upgrade
  simulate $request
  kept=$(awk '/^[^ ]/ { is = /kept back/; next } is { $1 = $1; print }' "$work/simulation" | paste -sd ' ')
  [ "$SETTLE_PROP_name" = security ] || return 0
  apt-cache policy >"$work/sources"
  upgrades=$(awk '$1 == "Inst" && $3 ~ /^\[/ { print $2 }' "$work/simulation")
  # Without --mark-auto, apt 2 marks each named package as manually installed. With it, both kinds of mark stay.
  request="install --only-upgrade --mark-auto -- $(select_security $upgrades)" kept=$(select_security $kept)
  simulate $request
}

lacks_index() { ! ls /var/lib/apt/lists/*_Packages* >/dev/null 2>&1 && [ -z "$(apt-get indextargets)" ]; }

list_changes() {
  awk '
    function bare(word) { gsub(/[][()]/, "", word); return word }
    $1 == "Inst" { unpacked[$2] = 1; print ($3 ~ /^\[/ ? "~ " $2 " " bare($3) " -> " bare($4) : "+ " $2 " " bare($3)) }
    $1 == "Conf" && !unpacked[$2] { print "~ " $2 " (half-way) -> " bare($3) }
    $1 == "Remv" { print "- " $2 " " bare($3) }' "$work/simulation" | sort -k 2
  [ -z "$kept" ] || echo "@note=apt keeps back $kept: they are held or phased, need a removal, or conflict with a package resource"
  [ "$SETTLE_PROP_name" = all ] || grep -qiE '[ ,][anl]=[^,]*-security(,|$)' "$work/sources" || lacks_index ||
    echo '@unmet=the index has no security suite, so no update counts as a security update: add that repository, or upgrade all'
}

# shellcheck disable=SC2086 # request is a list of words
upgrade() {
  [ -z "$(ls /var/lib/dpkg/updates)" ] || patiently dpkg --force-confold --configure -a # it was interrupted
  prepare
  patiently run_apt $request
  sed -n "s/^Configuration file '\(.*\)'.*/@note=kept \1; the package's is \1.dpkg-dist/p" "$work/said"
}
