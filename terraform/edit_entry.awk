# Edits one region's entry in world.yaml, and keeps all other lines, comments included. The environment says what to do:
#   AT      the entry's index. One past the last entry starts a new one
#   DELETE  a key whose line to delete, or * for the whole entry
#   ADD     lines to add to the entry, without indentation
{
  line[NR] = $0
  if ($0 ~ /\r$/) eol = "\r"
  sub(/^\357\273\277/, "") # a byte order mark
}
/^[ \t]*(#.*)?\r?$/ { next }
/^[^ -]/ { listed = /^["']?regions["']? *:/; next }
listed && match($0, /^ *- +/) && (!count || index($0, "-") == index(dash, "-")) {
  dash = substr($0, 1, RLENGTH)
  first[count++] = NR
}
listed && count { last[count - 1] = NR }

END {
  at = ENVIRON["AT"] + 0
  isNew = at == count
  isDeleted = ENVIRON["DELETE"] == "*"
  indent = dash
  sub(/-/, " ", indent)
  key = "^" indent "[\"']?" ENVIRON["DELETE"] "[\"']? *:"
  additions = split(ENVIRON["ADD"], added, "\n")
  for (n = 1; n <= NR; n++) {
    isInside = !isNew && n >= first[at] && n <= last[at]
    if (isDeleted && (isInside || n == first[at] - 1 && line[n] ~ /^[ \t\r]*$/)) continue
    if (!isInside || line[n] !~ key) print line[n]
    if (n != last[at - isNew]) continue
    if (isNew) print eol
    for (i = 1; i <= additions; i++) print (isNew && i == 1 ? dash : indent) added[i] eol
  }
}
