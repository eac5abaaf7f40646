# Arguments: PATH OWNER MODE LENGTH. Replaces the file with standard input, unless the input was cut short.
temporary=$(mktemp "$1.XXXXXX")
trap 'rm -f "$temporary"' EXIT
cat >"$temporary"
[ "$(stat -c %s "$temporary")" = "$4" ] || { echo "the transfer was interrupted" >&2; exit 1; }
chown "$2" "$temporary"
chmod "$3" "$temporary"
sync "$temporary"
mv -f "$temporary" "$1"
sync "$(dirname "$1")"
