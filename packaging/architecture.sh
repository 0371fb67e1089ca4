# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The architecture of this machine's programs and libraries. It can differ from the kernel's, which `uname -m` prints:
# 32-bit Raspberry Pi OS boots a 64-bit kernel on a Pi 4 or 5. Sourced by setup.sh and build-tar.

is_32_bit() { [[ $(getconf LONG_BIT 2>/dev/null) == 32 ]]; }

# Prints amd64 or arm64, or another name for a machine that Warren does not support.
userland_architecture() {
    local kernel
    kernel=$(uname -m)
    case $kernel in
        x86_64) if is_32_bit; then echo i386; else echo amd64; fi ;;
        aarch64) if is_32_bit; then echo arm; else echo arm64; fi ;;
        *) echo "$kernel" ;;
    esac
}

need_64_bit() {
    ! is_32_bit ||
        die "this operating system is 32-bit (its kernel is $(uname -m)); Warren needs a 64-bit edition, for amd64 or arm64"
}
