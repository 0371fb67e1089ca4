# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs ShellCheck on every shell script in the checkout, clang-tidy on the eBPF program, and actionlint on the
# workflows. Sourced by ./dev.

root=${root:?}

shell_scripts() {
    source_files \( -name '*.sh' -o ! -name '*.*' \) \
        -exec awk 'FNR == 1 && (FILENAME ~ /\.sh$/ || /^#!.*[\/ ](ba)?sh( |$)/) { print FILENAME }' {} +
}

lint_scripts() (
    cd "$root" && shell_scripts | xargs -d '\n' shellcheck --external-sources --source-path=SCRIPTDIR
)

lint_c() { clang-tidy --quiet "$root"/agent/src/main/c/*.c; }

lint_workflows() {
    local actionlint
    actionlint=$("$root/testing/systemtest/conda-program" actionlint) && "$actionlint" "$root"/.github/workflows/*.yml
}

plan_linters() {
    if (need_commands shellcheck); then job shellcheck lint_scripts; else record_unavailable shellcheck "not installed"; fi
    if (need_commands clang-tidy); then job clang-tidy lint_c; else record_unavailable clang-tidy "not installed"; fi
    if (need_node_modules); then job "ESLint and tsc" lint_javascript; else record_unavailable "ESLint and tsc" "not installed"; fi
    [[ $(userland_architecture) == amd64 ]] || return 0 # actionlint is pinned only for x86-64
    if "$root/testing/systemtest/conda-program" actionlint >/dev/null; then job actionlint lint_workflows; else record_unavailable actionlint "not installed"; fi
}
