#!/bin/sh
# pool.sh PHP-FPM FILE NAMES: fails unless php-fpm takes the file of a pool, with its settings of these names.
# A reload with a wrong file would end all pools, and PHP goes on without a setting that it cannot use.
set -euf
fpm=$1
pool=$2
names=$3
scratch=$(mktemp)
trap 'rm "$scratch"' EXIT

fail() {
  echo "$1" >&2
  exit 1
}

check_names() {
  "$fpm" -i | cut -d' ' -f1 >"$scratch"
  for name in $names; do
    if ! grep -qxF "$name" "$scratch"; then
      fail "PHP has no setting $name"
    fi
  done
}

# Prints the settings of the pool as lines of php.ini.
# The settings for errors would hide a warning, and a handler may need an extension, which -n leaves out.
print_ini() {
  sed -n 's/^php_value\[\([^]]*\)\] = /\1 = /p' "$pool" | grep -vE '^(error_|log_errors|display_|output_handler)'
}

# PHP exits 0 with a value that it cannot use, and only warns.
check_values() {
  print_ini >"$scratch"
  warning=$("$fpm" -n -c "$scratch" -d log_errors=1 -v 2>&1 |
    sed -n 's/.*PHP Warning: *\(.*\) in Unknown on line 0.*/\1/p' |
    head -n 1)
  if [ -n "$warning" ]; then
    fail "PHP cannot use a setting: $warning"
  fi
}

check_file() {
  printf '[global]\nerror_log = /dev/null\n' >"$scratch"
  cat "$pool" >>"$scratch"
  "$fpm" -ty "$scratch"
}

check_names
check_values
check_file
