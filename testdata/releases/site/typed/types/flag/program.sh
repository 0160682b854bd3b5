# shellcheck shell=sh disable=SC2154 # settle sets the properties
set -eu
file=/mnt/typed/$SETTLE_PROP_scope-$SETTLE_PROP_name.flag
case $1 in
get) if test -e "$file"; then echo ensure=present && cat "$file"; else echo ensure=absent; fi ;;
set) echo "value=$SETTLE_PROP_value" >"$file" ;;
remove) rm "$file" && echo "$SETTLE_PROP_scope $SETTLE_PROP_name" >>/mnt/typed.log ;;
esac
