# SPDX-License-Identifier: Apache-2.0
#
# Selects tests from TestRunner's list, and prints each after the name of its job. Reads durations.tsv and then the list.
# The variables `tests`, `groups` and `excluded` are lists like Surefire's `test`, `groups` and `excludedGroups`, with no
# operator but the comma and the wildcard `*`. Fails if an entry of `tests` selects nothing.

function has_tag(list) { gsub(/,/, "|", list); return list != "" && ("," $3 ",") ~ (",(" list "),") }

function is_named(    i, found) {
    for (i = 1; i <= entries; i++) if (($1 "#" $2) ~ ("(^|[.])" patterns[i] "(#.*)?$")) found = used[i] = 1
    return found
}

BEGIN {
    FS = OFS = "\t"
    gsub(/[.\/]/, "[.]", tests)
    gsub(/\*\*\[\.\]|\*+/, "[^#]*", tests)
    entries = split(tests, patterns, ",")
}

NR == FNR { has_duration[$2]; next }

(groups == "" || has_tag(groups)) && !has_tag(excluded) && is_named() {
    selected[++count] = $0
    if (has_tag("root")) needs_root[$1]
}

# A system test has a JVM of its own, and so has a class with a line in durations.tsv. Other classes share their module's.
END {
    for (i = 1; i <= entries; i++) if (!used[i]) exit 1
    for (i = 1; i <= count; i++) {
        $0 = selected[i]
        class = module = substr($1, length("warren.") + 1)
        sub(/[.].*/, "", module)
        if (class in has_duration || (module == "systemtest" && $1 in needs_root)) print class, $0
        else print module (has_tag("kernel") ? " in a guest" : $1 in needs_root ? " as root" : ""), $0
    }
}
