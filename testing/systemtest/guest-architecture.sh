# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# What depends on a guest's architecture, which WARREN_GUEST_ARCH selects. Sourced after packaging/setup.sh.
# shellcheck disable=SC2034 # the variables are for the scripts that source this

architecture=${WARREN_GUEST_ARCH:-amd64}
case $architecture in
    amd64) qemu=qemu-system-x86_64 console=ttyS0 cache_suffix='' ;;
    arm64) qemu=qemu-system-aarch64 console=ttyAMA0 cache_suffix=-arm64 ;;
    *) die "WARREN_GUEST_ARCH must be amd64 or arm64" ;;
esac

# unpack_kernel SUITE: prints a directory with the suite's kernel and a static BusyBox.
unpack_kernel() {
    local suite=$1
    [[ $architecture == amd64 ]] || suite+=/$architecture
    "${root:?}/testing/systemtest/debian-root" "$suite" "linux-image-$architecture" busybox-static
}

# Some virtual machines have a /dev/kvm without hardware support, on which a stock kernel hangs.
kvm_works() {
    [[ ${WARREN_GUEST_KVM:-} != off ]] && grep -qwE 'vmx|svm' /proc/cpuinfo &&
        timeout --foreground 20 "$qemu" -accel kvm -cpu host -nodefaults -display none -S -monitor stdio <<<quit >/dev/null 2>&1
}

# Prints QEMU's options for the processor and its clock.
processor_options() {
    local clock='-icount shift=0 -rtc clock=vm'
    [[ ${WARREN_GUEST_CLOCK:-} != host ]] || clock=''
    if [[ $architecture == arm64 ]]; then
        # A Raspberry Pi 4's processor. It follows the host's clock, because it talks to a node on the host.
        echo -accel tcg -machine virt -cpu cortex-a72 -smp 2
    elif [[ ${WARREN_GUEST_CLOCK:-} == instructions ]]; then # for benchmarks that count them
        echo "-accel tcg -cpu Haswell -smp 1 $clock"
    elif kvm_works; then
        echo -accel kvm -cpu host -smp 2
    else
        # This model has what the JVM asks for. With ERMS, Linux would copy and clear memory one emulated byte at a time.
        echo "-accel tcg -cpu Haswell,-erms -smp 1 $clock"
    fi
}
