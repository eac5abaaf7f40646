# Connects Rspamd to the local Unbound and Redis, keeps existing settings, and starts all three.
# Greylisting is off, because each machine would delay a sender again.
umask 022
mkdir -p /etc/rspamd/local.d
cd /etc/rspamd/local.d
[ -s options.inc ] || echo 'dns { nameserver = ["127.0.0.1"]; }' >options.inc
[ -s redis.conf ] || echo 'servers = "127.0.0.1";' >redis.conf
[ -s greylist.conf ] || echo 'enabled = false;' >greylist.conf
# The packages ignore a service that fails to start.
for service in unbound redis-server rspamd; do
    systemctl enable $service
    if ! systemctl restart $service || ! systemctl is-active --quiet $service; then
        echo "$service does not start: see journalctl -u $service" >&2
        exit 1
    fi
done
