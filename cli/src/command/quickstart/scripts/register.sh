# Argument: the path of holdfast-node. Checks that it runs here, and creates its user and directories.
"$1" --version
systemd-sysusers holdfast.conf
systemd-tmpfiles --create holdfast.conf
systemctl daemon-reload
