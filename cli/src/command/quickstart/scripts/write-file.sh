# Arguments: PATH OWNER MODE LENGTH. Replaces the file with standard input, unless the input was cut short.
umask 077
cat >"$1.new"
[ "$(stat -c %s "$1.new")" = "$4" ] || { rm "$1.new"; echo "the transfer was interrupted" >&2; exit 1; }
chown "$2" "$1.new"
chmod "$3" "$1.new"
sync "$1.new"
mv -f "$1.new" "$1"
sync "$(dirname "$1")"
