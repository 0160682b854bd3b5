# Prints the file with TEXT in the place of the setting's lines. Empty TEXT removes them. Needs lines.awk.
BEGIN { text = ENVIRON["TEXT"] }
index($0, remark) == 1 { next }
!is_own { print }
is_own && text != "" { print text; text = "" }
END { if (text != "") print text }
