#!/bin/sh
# Lists the answers that a person gave for a package that the image lacked, unless they are the default.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/listing.sh
. "${0%/*}/listing.sh"

cd /var/cache/debconf 2>/dev/null && is_new config.dat || exit 0

# Only a dialog and debconf-set-selections mark a question as seen. Other types speak for zones and locales,
# and the other questions that are left out are about the hardware or one upgrade.
awk -v RS= -F '\n' '
  function field(key, i) { for (i = 1; i <= NF; i++) if (index($i, key ": ") == 1) return substr($i, length(key) + 3); return "" }
  { name = field("Name") }
  FILENAME == "templates.dat" { kinds[name] = field("Type"); defaults[name] = field("Default"); next }
  name ~ /^(tzdata|locales|grub[^\/]*|mdadm|keyboard-configuration|console-setup|ucf|debconf|libraries|glibc|libpam[^\/]*|ufw)\// { next }
  tolower(name) ~ /pass(w|phrase|$)|pw$|secret|token|key$|restart|upgrade|purge|remove|internal/ { next }
  {
    template = field("Template"); value = field("Value"); owners = field("Owners"); gsub(/ /, "", owners)
    if (field("Flags") ~ /seen/ && kinds[template] ~ /^(string|boolean|select|multiselect)$/ && value != "" && value != defaults[template])
      print name, kinds[template], owners, value
  }' templates.dat config.dat | while read -r name kind owners value; do
  # shellcheck disable=SC2046 # a list of names
  package=$(first_installed $(echo "$owners" | tr , ' '))
  [ -n "$package" ] || continue
  born=$(stat -c %W "/usr/share/doc/$package" 2>/dev/null) || born=0
  if [ "$born" = 0 ]; then is_new "/var/lib/dpkg/info/$package.list"; else [ "$born" -ge "$SETTLE_SINCE" ]; fi || continue
  [ "$package" != "${name%%/*}" ] || package=''
  emit "$name" "value=$(printf '%s\n' "$value" | sed 's/\\n/\n/g')" "kind=$kind" "package=$package"
done
