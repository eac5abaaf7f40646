# Argument: the path of a cluster file. Prints its owner, its mode and its real path, if it can be replaced.
file=$(readlink -f "$1")
# The node has named the path. It must not be able to make us overwrite any other file.
tr -d '\000' <"$file" | grep -q '^[^#]*state_dir *=' || { echo "$file is not a cluster file" >&2; exit 1; }
[ -w "$(dirname "$file")" ] || { echo "$file cannot be replaced: run this command as root" >&2; exit 1; }
stat -c '%u:%g %a %n' "$file"
