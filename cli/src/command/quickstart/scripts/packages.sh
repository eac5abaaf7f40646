# Arguments: Debian packages, by name or as files. Installs those that are missing.
missing=
for package; do
    [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing="$missing $package"
done
[ -n "$missing" ] || exit 0
export DEBIAN_FRONTEND=noninteractive
# The output goes to a file, because dpkg fails if the reader of its output has gone.
log=/var/log/holdfast-quickstart-packages.log
apt="apt-get --yes -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold"
install_missing() {
    # This completes an installation that a reboot has interrupted. It fails while apt-daily has the lock, for which apt-get waits.
    dpkg --force-confold --configure --pending || true
    # The timeout does not apply to the lock of the package lists.
    $apt update || { sleep 30 && $apt update; } || return
    # dpkg may have unpacked a package whose dependencies are missing.
    $apt --fix-broken --no-remove install $missing
}
install_missing >$log 2>&1 || { cat $log >&2; exit 1; }
