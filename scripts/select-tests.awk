# SPDX-License-Identifier: Apache-2.0
#
# Selects tests from TestRunner's list, and prints each after the name of its job. Reads durations.tsv and then the list.
# The variables `tests`, `groups` and `excluded` are lists like Surefire's `test`, `groups` and `excludedGroups`.

function has_tag(list) { gsub(/,/, "|", list); return list != "" && ("," $3 ",") ~ (",(" list "),") }

BEGIN {
    FS = OFS = "\t"
    gsub(/[.\/]/, "[.]", tests)
    gsub(/\*\*\[\.\]|\*+/, "[^#]*", tests)
    gsub(/,/, "|", tests)
    pattern = "(^|[.])(" tests ")(#.*)?$"
}

NR == FNR { has_duration[$2]; next }

($1 "#" $2) ~ pattern && (groups == "" || has_tag(groups)) && !has_tag(excluded) {
    selected[++count] = $0
    if (has_tag("root")) needs_root[$1]
}

# A system test has a JVM of its own, and so has a class with a line in durations.tsv. Other classes share their module's.
END {
    for (i = 1; i <= count; i++) {
        $0 = selected[i]
        class = module = substr($1, length("warren.") + 1)
        sub(/[.].*/, "", module)
        if (class in has_duration || (module == "systemtest" && $1 in needs_root)) print class, $0
        else print module (has_tag("kernel") ? " in a guest" : $1 in needs_root ? " as root" : ""), $0
    }
}
