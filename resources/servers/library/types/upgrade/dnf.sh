# shellcheck shell=sh disable=SC2154 # upgrade.sh sets work
export FORCE_COLUMNS=1000 # dnf5 cuts its table at the width of the terminal

# accepts PATTERN EPOCH VERSION RELEASE: a package resource may leave out the epoch and the release.
accepts() { fits "$2:$3-$4" "$1" || fits "$3-$4" "$1" || fits "$2:$3" "$1" || fits "$3" "$1"; }

# list_excluded prints each version that a package resource would not accept.
list_excluded() {
  printf '%s\n' "${SETTLE_PINS-}" | while IFS='=' read -r package pattern; do
    [ "$pattern" != '*' ] || continue
    [ -n "$pattern" ] || { echo "$package" && continue; }
    dnf -C -q repoquery --qf '%{name} %{epoch} %{version} %{release}\n' "$package" >"$work/offers" 2>"$work/said" || fail "$(find_error "$work/said")"
    while read -r name epoch version release; do
      [ -z "$name" ] || accepts "$pattern" "$epoch" "$version" "$release" || echo "$name-$epoch:$version-$release.*"
    done <"$work/offers"
  done
}

prepare() {
  list_excluded >"$work/excluded"
  excluded=$(sed /^$/d "$work/excluded" | paste -sd ,)
}

# run_upgrade OPTION…: without best, dnf keeps back an update that it cannot install.
run_upgrade() {
  set -- "$@" --setopt=best=False ${excluded:+"--exclude=$excluded"} upgrade
  [ "$SETTLE_PROP_name" = all ] || set -- "$@" --security
  if [ "$SETTLE_PROP_removals" = true ]; then dnf "$@" --allowerasing; else dnf --setopt=obsoletes=False "$@"; fi
}

run_autoremove() { [ "$SETTLE_PROP_autoremove" = false ] || dnf "$@" autoremove; }

# simulate FUNCTION prints the table of a transaction. dnf exits with 1 also for the answer no.
simulate() {
  "$1" -C --assumeno --setopt=debuglevel=2 --setopt=color=never >"$work/simulation" 2>&1 ||
    grep -q '^Transaction Summary' "$work/simulation" || fail "$(find_error "$work/simulation")"
  sed '/^Transaction Summary/,$d' "$work/simulation"
}

lacks_index() { grep -qs 'Cache-only enabled but no cache' "$work/said" "$work/simulation"; }

# lacks_advisories: grep exits with 2 when the cache lies elsewhere, and nothing is known.
lacks_advisories() {
  grep -qs 'type="updateinfo' /var/cache/*dnf*/*/repodata/repomd.xml
  [ $? = 1 ]
}

list_changes() {
  rpm -qa --qf '%{NAME} %{ARCH} %|EPOCH?{%{EPOCH}:}|%{VERSION}-%{RELEASE}\n' >"$work/installed"
  { simulate run_upgrade && simulate run_autoremove; } >"$work/table"
  awk '
    FILENAME ~ /installed$/ { old[$1] = old[$1, $2] = $3; next }
    /^[^ ]/ { section = $1; row = ""; next }
    $1 == "replacing" { name = $2; if (NF == 3) sub(/\.[^.]*$/, "", name); if (name != cell[1]) print "- " name " " old[name]; next }
    split(row = row " " $0, cell, " ") < 3 { next } # dnf breaks the line after a long name
    { row = ""; version = cell[3]; sub(/^0:/, "", version) }
    section ~ /^Installing/ { print "+ " cell[1] " " version }
    section ~ /^(Up|Down)grading/ { print "~ " cell[1] " " ((cell[1], cell[2]) in old ? old[cell[1], cell[2]] : old[cell[1]]) " -> " version }
    section ~ /^Removing/ { print "- " cell[1] " " version }
    section ~ /^Skipping/ { kept = kept " " cell[1] }
    END { if (kept) print "@note=dnf keeps back" kept ": they lack a dependency, or need a removal" }' "$work/installed" "$work/table" | sort -k 2
  if [ "$SETTLE_PROP_name" = security ] && lacks_advisories; then
    echo '@unmet=no repository has advisories, so no update counts as a security update: upgrade all instead'
  fi
}

upgrade() {
  prepare
  # The index must not expire in between, or dnf would install what the plan has not shown.
  patiently run_upgrade -y --setopt=exit_on_lock=True '--setopt=*.metadata_expire=-1'
  sed -n 's/^warning: \(.*\) created as \(.*\)/@note=kept \1; the package'\''s is \2/p' "$work/said"
  patiently run_autoremove -y --setopt=exit_on_lock=True
}
