# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Tools and checks for the page of `warren web`. Building Warren needs none of them. Sourced by ./dev.

root=${root:?}

need_node_modules() {
    has node || install_packages nodejs
    need_commands npm cmp
    local installed=$root/node_modules/.installed-lock
    cmp -s "$root/package-lock.json" "$installed" && return
    (cd "$root" && npm ci --include=dev --ignore-scripts --no-audit --no-fund >&2) || die "npm ci failed; it needs Node.js 18.18 or later"
    cp "$root/package-lock.json" "$installed"
}

need_browser() {
    need_node_modules
    [[ ${WARREN_CHROMIUM:-} ]] || has chromium || has chromium-browser || want_package chromium chromium-browser
}

lint_javascript() (
    cd "$root" && node_modules/.bin/eslint --max-warnings 0 . && node_modules/.bin/tsc
)

screenshot_command() {
    ready_for_tests
    need_commands pngquant
    want_package fonts-inter
    build -DskipTests && take_screenshot
}

take_screenshot() {
    "$JAVA_HOME/bin/java" -cp "$(class_path systemtest)" -Dwarren.dist="$root/cli/target/dist" \
        warren.systemtest.diagnostics.WebScreenshot "$root/target/web.png" &&
        pngquant --force --strip --nofs --output "$root/docs/web.png" 128 "$root/target/web.png"
}
