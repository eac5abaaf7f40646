# shellcheck shell=sh
# Arguments: the installed program, and a file. If that program belongs to the Debian package, builds the package again from its
# installed files into that file. The original may be gone, and no package server has it.
[ "$(dpkg-query --search "$1" 2>/dev/null)" = "holdfast: $1" ] || exit 0
umask 022
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p "$stage/package/DEBIAN"
# A minimal system leaves out manual pages and documentation.
dpkg-query --listfiles holdfast | while read -r path; do
    case $path in /usr*) [ ! -e "$path" ] || echo "${path#/}" ;; esac
done >"$stage/files"
tar -C / --no-recursion --files-from "$stage/files" -cf "$stage/files.tar"
tar -C "$stage/package" -xpf "$stage/files.tar"
rm "$stage/files.tar"
cd "$stage/package" || exit
dpkg-query --status holdfast | grep -Ev '^(Status|Config-Version|Triggers-[A-Za-z]+):' >DEBIAN/control
for name in $(dpkg-query --control-list holdfast); do
    dpkg-query --control-show holdfast "$name" >"DEBIAN/$name"
    chmod 755 "DEBIAN/$name"
done
rm -f DEBIAN/md5sums
find usr -type f -exec md5sum {} + >DEBIAN/md5sums
dpkg-deb -Znone --root-owner-group --build . "$2" >/dev/null
