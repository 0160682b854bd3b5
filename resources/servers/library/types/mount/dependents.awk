# Prints the name and the source of each entry that a boot needs, and whose source lies in this mount.
entry_name() != "" && $3 != "swap" && !is_own() && is_below(unescape($1), ENVIRON["SETTLE_PROP_name"]) && $4 !~ /(^|,)(nofail|noauto)(,|$)/ {
  print entry_name()
  print unescape($1)
}
