# shellcheck shell=sh disable=SC2034 # the program that reads this file uses the variables
# The files in directories such as sysctl.d, which a boot reads. The functions need globbing, and IFS as a newline.

# list_boot_files DIRECTORY: sets $files to a path in each line. /etc hides the same name elsewhere.
list_boot_files() {
  files='' taken=/
  for other in "/etc/$1"/*.conf "/run/$1"/*.conf "/usr/local/lib/$1"/*.conf "/usr/lib/$1"/*.conf "/lib/$1"/*.conf; do
    if [ ! -r "$other" ] || [ -d "$other" ]; then continue; fi
    case $taken in */"${other##*/}"/*) continue ;; esac
    files=$files$other$IFS taken=$taken${other##*/}/
  done
}

# list_loaders MODULE: prints the files that have a boot load the module.
list_loaders() {
  list_boot_files modules-load.d
  # shellcheck disable=SC2086 # a path in each line
  awk -v module="$1" '{ gsub("-", "_"); sub(/\r$/, "") } $1 == module && !seen[FILENAME]++ { print FILENAME }' $files </dev/null
}
