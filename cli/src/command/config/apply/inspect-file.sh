# Arguments: the path of a node's cluster file, and that of the administrator's. Prints the owner, the mode and the real path of the
# first, if it can be replaced.
file=$(readlink -f "$1")
# The node has named the path. It must not be able to make us overwrite or create any other file.
if [ -s "$file" ] || [ "$1" != "$2" ]; then
    tr -d '\000' <"$file" | grep -q '^[^#]*state_dir *=' || { echo "$file is not a cluster file" >&2; exit 1; }
fi
[ -w "$(dirname "$file")" ] || { echo "$file cannot be replaced: run this command as root" >&2; exit 1; }
if [ -e "$file" ]; then
    stat -c '%u:%g %a %n' "$file"
else
    echo "$(id -u):$(id -g) 644 $file"
fi
