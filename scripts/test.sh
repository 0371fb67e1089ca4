# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Decides what each tier of `./dev test` runs. Sourced by ./dev.

root=${root:?}

# test_command [--quick|--all] [MODULE] [-DPROPERTY=VALUE...]
test_command() {
    local argument tier=ci module='' settings=() whole=yes missing_privilege=''
    for argument; do
        case $argument in
            --quick | --all) tier=${argument#--} ;;
            -Dtest=* | -Dgroups=*) settings+=("$argument") whole='' ;;
            -D*) settings+=("$argument") ;;
            *)
                [[ ! $module && -d $(module_directory "$(basename -- "$argument")")/src/test ]] ||
                    die "$argument is not an option or a module's directory; usage: ./dev test [--quick|--all] [MODULE] [-Dtest=CLASS]"
                module=$(basename -- "$argument") whole=''
                ;;
        esac
    done
    counted plan_tier
}

# Adds the jobs for the arguments that test_command has read.
plan_tier() {
    [[ $tier == quick ]] || missing_privilege=$(find_missing_privilege)
    if [[ $tier == quick || $missing_privilege ]]; then ready; else ready_for_tests; fi
    [[ $tier == quick || ! $whole ]] || plan_linters
    compile_tests "$module" || return
    plan_tests '' "$tier" "${settings[@]}"
    [[ $tier != all || ! $whole ]] || plan_variants "${settings[@]}"
}

# Prints why the tests tagged `root` or `kernel` cannot run, or nothing if they can.
find_missing_privilege() {
    if ! is_root; then
        echo "they need root; run ${sudo_command:?}"
    elif ! (need_commands unshare) || ! unshare --net --mount --pid --fork --mount-proc test -c /dev/net/tun 2>/dev/null; then
        echo "they need namespaces and /dev/net/tun, which an unprivileged container lacks"
    fi
}

# plan_variants [SETTING...]: what --all adds to the tests of its profile.
plan_variants() {
    local setting
    plan_tests "fast-path = off" no-fast-path "WARREN_TEST_SETTING=fast-path = off" "$@"
    for setting in WARREN_AEAD=jce WARREN_AEAD=libcrypto WARREN_OFFLOADS=none; do plan_tests "$setting" tunnel "$setting" "$@"; done
    plan_fuzzing 3 'DatagramFuzzTest#deviceTakesAnyDatagram$'
    [[ $missing_privilege ]] || job "the .deb" check_deb
}

check_deb() {
    WARREN_ALLOW_OLD_JDK=1 use_portable_jdk && build_packages "$root/target/packages" local deb &&
        "$root/testing/systemtest/packages" deb "${default_suite:?}"
}
