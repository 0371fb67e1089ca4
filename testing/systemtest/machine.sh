# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Creates and enters minimal Debian roots. Sourced after packaging/setup.sh.

# What a root needs to run a node and `warren demo`.
# shellcheck disable=SC2034 # for the scripts that source this
node_packages=nftables,iproute2,tcpdump,iputils-ping,iperf3,wireguard-tools

# run_mmdebstrap SUITE TARGET LOG [OPTION...]: TARGET is a new directory or .tar file.
run_mmdebstrap() {
    local setting mirror mirrors=("${WARREN_DEBIAN_MIRROR:-}") isolated=() options=("${@:4}") keyring=/usr/share/keyrings/debian-archive-keyring.gpg
    need_commands mmdebstrap
    [[ -e $keyring ]] || install_packages debian-archive-keyring
    # Reach the mirror as this machine's apt does, which may use a proxy or a snapshot.
    while IFS= read -r setting; do
        options+=("--aptopt=$setting")
    done < <(apt-config dump --no-empty Acquire::Check-Valid-Until Acquire::http Acquire::https)
    [[ " $* " == *' --variant=extract '* ]] || isolated=(unshare --mount)
    # Debian 11's security suite has expired, and mmdebstrap omits it if given a mirror. The rest is moving to the archive.
    [[ $1 != bullseye || ${mirrors[0]} ]] || mirrors=(http://{deb,archive}.debian.org/debian)
    for mirror in "${mirrors[@]}"; do
        # mmdebstrap passes its next free file descriptor to dash, which accepts only those below 10.
        "${isolated[@]}" mmdebstrap --keyring="$keyring" "${options[@]}" "$1" "$2" ${mirror:+"$mirror"} \
            </dev/null 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- && return
        rm -rf --one-file-system "$2"
    done >"$3" 2>&1
    die "mmdebstrap failed for Debian $1; see $3"
}

# bootstrap SUITE TARGET LOG [OPTION...]: installs a minimal root.
bootstrap() {
    need_commands mount pivot_root unshare
    say "creating a minimal Debian $1"
    run_mmdebstrap "${@:1:3}" --variant=minbase --dpkgopt=force-unsafe-io "${@:4}"
}

# unpack_root SUITE PACKAGE,... DIRECTORY: fills a new directory with a minimal root, from a cached archive.
unpack_root() {
    local cached=${XDG_CACHE_HOME:-$HOME/.cache}/warren/debian/minbase_$1_${2//,/_}
    mkdir -p "${cached%/*}"
    (
        flock 8
        [[ ! -e $cached.tar ]] || exit 0
        bootstrap "$1" "$cached.new.tar" "$cached.log" --include="$2"
        mv "$cached.new.tar" "$cached.tar"
    ) 8>"$cached.lock"
    mkdir "$3"
    tar -xf "$cached.tar" --numeric-owner -C "$3"
}

# enter MACHINE COMMAND...: PATH has no sbin, as after a plain `su`. All processes end with the command.
enter() {
    local name environment=(HOME=/root PATH=/usr/bin:/bin)
    for name in http_proxy https_proxy no_proxy; do
        [[ ! ${!name:-} ]] || environment+=("$name=${!name}")
    done
    # Not chroot: the demo enters mount namespaces, which would take it back to this machine's root.
    unshare --mount --propagation private --pid --fork --kill-child \
        bash -es "$1" env -i "${environment[@]}" "${@:2}" <<'SCRIPT'
mount --bind "$1" "$1"
mount -o remount,bind,exec,dev "$1"
cd "$1"
shift
mount -t proc proc proc
mount -t tmpfs -o mode=0755 run run
cp /etc/resolv.conf run/resolv.conf
mount --rbind /sys sys
mount --rbind /dev dev
pivot_root . mnt
hash -r
umount --lazy /mnt
cd /
"$@" </dev/null
SCRIPT
}
