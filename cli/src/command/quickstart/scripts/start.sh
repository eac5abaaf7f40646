# Arguments: the path of holdfast-node, and the node's name. Creates the node's shelves once, and starts it now and at each boot.
cd /
if [ ! -e /var/lib/holdfast/shelves-made ]; then
    runuser -u holdfast -- "$1" --config /etc/holdfast/cluster.toml --node "$2" --init-shelves
fi
if ! systemctl enable --now "holdfast-node@$2"; then
    journalctl --no-pager --output cat --lines 10 -u "holdfast-node@$2" >&2
    exit 1
fi
