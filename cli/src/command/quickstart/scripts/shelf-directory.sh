# Argument: the directory of a shelf. Creates it for a new node.
if [ -n "$(ls -A "$1" 2>/dev/null)" ]; then
    echo "$1 is not empty: it may contain another cluster's mail" >&2
    exit 1
fi
install -d -m 755 "$(dirname "$1")"
install -d -o holdfast -g holdfast -m 700 "$1"
