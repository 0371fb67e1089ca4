#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Installs or upgrades Warren on Debian, Ubuntu, RHEL or Fedora: adds Warren's repository and its signing key, and
# installs the package. It is safe to run again.
#
# usage: sh install.sh [VERSION]
#
# A shell reads all of the following block before it runs any of it, so a download that was cut short does nothing.
{
    set -eu
    umask 022
    export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

    # packaging/release/publish fills these in.
    url='@URL@'
    key='@KEY@'
    # Each line has a format, an architecture and a version. The newest version comes last.
    packages='@PACKAGES@'

    say() { printf 'warren: %s\n' "$*" >&2; }

    die() {
        say "$@"
        exit 1
    }

    has() { command -v "$1" >/dev/null; }

    # at_least VERSION MINIMUM
    at_least() { [ "$(printf '%s\n' "$1" "$2" | sort -V | head -n 1)" = "$2" ]; }

    unsupported() {
        die "$1. The packages need Debian 11, Ubuntu 22.04, RHEL 9 or later, or Fedora, on 64-bit x86 or ARM." \
            "Other distributions with glibc can use a tarball; $url/versions/index lists the versions. Nothing was changed."
    }

    # Sets `format` to deb or rpm. Derivatives have their own version numbers, so only their C library is checked.
    detect_distribution() {
        [ -r /etc/os-release ] || unsupported "this system has no /etc/os-release"
        ID='' ID_LIKE='' VERSION_ID='' PRETTY_NAME=Linux
        # shellcheck source=/dev/null
        . /etc/os-release
        case " $ID $ID_LIKE " in
            *' debian '* | *' ubuntu '*) format=deb manager=apt-get ;;
            *' rhel '* | *' fedora '* | *' centos '*) format=rpm manager=dnf ;;
            *) unsupported "$PRETTY_NAME is not supported" ;;
        esac
        case $ID in
            debian | raspbian) oldest=11 ;;
            ubuntu) oldest=22.04 ;;
            rhel | centos | rocky | almalinux | ol) oldest=9 ;;
            *) oldest=0 ;;
        esac
        # Debian's testing and unstable have no version number.
        at_least "${VERSION_ID:-$oldest}" "$oldest" || unsupported "$PRETTY_NAME is too old"
        glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || glibc=0
        at_least "${glibc#* }" 2.28 || unsupported "$PRETTY_NAME lacks glibc 2.28"
        has "$manager" || unsupported "$PRETTY_NAME has no $manager"
        [ ! -e /run/ostree-booted ] || unsupported "$PRETTY_NAME has a read-only system image"
    }

    # The programs' architecture can differ from the kernel's: 32-bit Raspberry Pi OS boots a 64-bit kernel.
    detect_architecture() {
        [ "$(getconf LONG_BIT)" = 64 ] || unsupported "this operating system is 32-bit"
        case $(uname -m) in
            x86_64) architecture=amd64 ;;
            aarch64) architecture=arm64 ;;
            *) unsupported "the architecture $(uname -m) is not supported" ;;
        esac
    }

    # select_version WANTED: sets `version` to the newest build of that version, or to nothing if none is wanted.
    select_version() {
        available=$(printf '%s\n' "$packages" | sed -n "s/^$format $architecture //p")
        [ -n "$available" ] || die "$url has no .$format package for $architecture. Nothing was changed."
        version=
        [ -n "$1" ] || return 0
        for candidate in $available; do
            case $candidate in "$1" | "$1"-*) version=$candidate ;; esac
        done
        [ -n "$version" ] || die "there is no version $1. Available: $(echo "$available" | tr '\n' ' ')"
    }

    # write_file PATH TEXT
    write_file() {
        mkdir -p "${1%/*}"
        printf '%s\n' "$2" >"$1.new"
        mv -f "$1.new" "$1"
    }

    # add_repository FILE TEXT KEY_FILE CHECK: a repository that cannot be read would break other installations too.
    # So if the command CHECK fails, the previous files return.
    add_repository() {
        previous=$(cat "$1" 2>/dev/null) || previous=
        previous_key=$(cat "$3" 2>/dev/null) || previous_key=
        write_file "$3" "$key"
        write_file "$1" "$2"
        "$4" && return
        rm -f "$1" "$3"
        [ -z "$previous" ] || write_file "$1" "$previous"
        [ -z "$previous_key" ] || write_file "$3" "$previous_key"
        die "cannot read or verify the repository at $url. Nothing was changed."
    }

    # Another repository may be broken, so only Warren's decides the result. A new machine's
    # unattended upgrade may hold the lock of the package lists, for which apt has no timeout.
    update_apt() {
        deadline=$(($(date +%s) + 300))
        until output=$(apt-get update 2>&1); do
            case $output in *'Could not get lock'*) ;; *) break ;; esac
            [ "$(date +%s)" -lt "$deadline" ] || break
            say "waiting for another apt process"
            sleep 5
        done
        printf '%s\n' "$output" | grep -E '^[EW]:' >&2 || true
        # After an error, apt still knows the repository from an earlier update. After a redirect, only the
        # warning has this URL.
        ! printf '%s\n' "$output" | grep -E '^(Err:|[EW]: Failed to fetch )' | grep -qF -e " $url " -e " $url/dists/" &&
            apt-cache policy | grep -q 'o=Warren,'
    }

    # keep_held_version HOW_TO_RELEASE
    keep_held_version() {
        [ -z "$version" ] || die "the package is on hold; first $1"
        say "the package is on hold, so it keeps its version"
    }

    install_deb() {
        add_repository /etc/apt/sources.list.d/warren.sources "Types: deb
URIs: $url
Suites: stable
Components: main
Architectures: $architecture
Signed-By: /etc/apt/keyrings/warren.asc" /etc/apt/keyrings/warren.asc update_apt
        if apt-mark showhold | grep -qx warren; then
            keep_held_version "run: apt-mark unhold warren"
            return
        fi
        # Ubuntu's needrestart would restart unrelated services.
        DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get install -qy --no-remove -o DPkg::Lock::Timeout=300 \
            ${version:+--allow-downgrades} "warren${version:+=$version}"
    }

    # dnf5 hides RPM's message about the lock, and reports a failed transaction without any reason after it.
    is_rpm_locked() {
        printf '%s\n' "$1" | grep -qE '(transaction|keyring) lock' ||
            printf '%s\n' "$1" | tail -n 1 | grep -q 'Rpm transaction failed[.]$'
    }

    # RPM waits for its lock only on a terminal, and a new machine's own updates may hold that lock.
    patient_dnf() {
        deadline=$(($(date +%s) + 300))
        until output=$(dnf "$@" 2>&1); do
            if ! is_rpm_locked "$output" || [ "$(date +%s)" -ge "$deadline" ]; then
                printf '%s\n' "$output" >&2
                return 1
            fi
            say "waiting for another RPM process"
            sleep 5
        done
        printf '%s\n' "$output"
    }

    update_dnf() { dnf -y --repo=warren --setopt=warren.skip_if_unavailable=False --refresh makecache; }

    # Without skip_if_unavailable, an outage of this repository would block the host's other updates.
    # packaging/release/publish writes the same settings to the release's warren.repo.
    install_rpm() {
        excluded=$(grep '^exclude' /etc/yum.repos.d/warren.repo 2>/dev/null) || excluded=
        # A line that excludes only some versions is not a hold.
        hold=$(printf '%s\n' "$excluded" | grep -E '[=, ](warren[*]?|[*])([, ]|$)') || hold=
        add_repository /etc/yum.repos.d/warren.repo "[warren]
name=Warren
baseurl=$url
gpgcheck=1
repo_gpgcheck=1
gpgkey=file:///etc/pki/rpm-gpg/RPM-GPG-KEY-warren
skip_if_unavailable=True
$excluded" /etc/pki/rpm-gpg/RPM-GPG-KEY-warren update_dnf
        if [ -n "$hold" ] && rpm -q warren >/dev/null; then
            keep_held_version "remove '$hold' from /etc/yum.repos.d/warren.repo"
        elif [ -z "$version" ] && rpm -q warren >/dev/null; then
            patient_dnf -y upgrade warren
        else
            patient_dnf -y install "warren${version:+-$version}"
        fi
    }

    case $#:${1:-} in
        0: | 1:[0-9]*) ;;
        *)
            echo 'usage: sh install.sh [VERSION]' >&2
            exit 2
            ;;
    esac
    detect_distribution
    detect_architecture
    select_version "${1:-}"
    [ "$(id -u)" = 0 ] || die "installing needs root; run this with sudo"
    [ ! -e /usr/lib/warren/installed-files ] ||
        die "Warren is installed from a tarball. First run /usr/lib/warren/uninstall, which keeps the node's state."
    at_least "$(uname -r)" 5.10 || say "warning: Warren needs Linux 5.10, and this host runs $(uname -r)"

    "install_$format" </dev/null
    installed=$(/usr/bin/warren version)
    echo "$installed is installed."
    [ -d /run/systemd/system ] || echo "This host has no systemd, so start or restart \`warren agent\` yourself."
    echo "On a new host, run \`warren init\` to create a cluster, or \`warren join -\` to join one."
    echo "The tutorial is in /usr/share/doc/warren/tutorial.md."
}
