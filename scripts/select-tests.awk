# SPDX-License-Identifier: Apache-2.0
#
# Selects tests from TestRunner's list, and prints each after the name of its job. Reads durations.tsv and then the list.
# The variables `tests`, `groups` and `excluded` are lists like Surefire's `test`, `groups` and `excludedGroups`, with no
# operator but the comma, `*`, and `+` between methods. Fails if an entry of `tests` selects nothing.

function has_tag(list) { gsub(/,/, "|", list); return list != "" && ("," $3 ",") ~ (",(" list "),") }

# Whether an entry of `tests` names the current test. Each such entry is counted in `counts`.
function is_named(counts,    i, found) {
    for (i = 1; i <= entries; i++) if (($1 "#" $2) ~ ("(^|[.])" patterns[i] "(#.*)?$")) found = ++counts[i]
    return entries ? found : $1 ~ /[.]Test[^.]*$|Test(s|Case)?$/ && $1 !~ /[$]/ # the default of Surefire
}

function add_entry(name) {
    names[++entries] = name
    sub(/.*src\/test\/java\//, "", name)
    gsub(/[^A-Za-z0-9_#*$]/, "[.]", name)
    gsub(/[$]/, "[$]", name)
    gsub(/\*\*\[\.\]|\*+/, "[^#]*", name)
    patterns[entries] = name
}

BEGIN {
    FS = OFS = "\t"
    gsub(/ |[(][^)]*[)]|\[[0-9]+\]|[.]java/, "", tests) # so that a file's name or a result's name can be pasted
    for (i = split(tests, list, ","); i > 0; i--) {
        if ((j = split(list[i], parts, /[#+]/)) == 1) add_entry(parts[1])
        for (; j > 1; j--) add_entry(parts[1] "#" parts[j])
    }
}

NR == FNR { has_duration[$2]; next }

(groups == "" || has_tag(groups)) && !has_tag(excluded) && is_named(used) {
    selected[++count] = $0
    if (has_tag("root")) needs_root[$1]
    next
}

(groups == "" || has_tag(groups)) && is_named(left_out) && has_tag("soak") { soak = " -Dtest.excludedGroups=" }

# A system test has a JVM of its own, and so has a class with a line in durations.tsv. Other classes share their module's.
END {
    for (i = 1; i <= entries; i++) {
        if (left_out[i]) print "this tier leaves out " left_out[i] " of the tests in " names[i] "; to run them, add --all" soak >"/dev/stderr"
        else if (!used[i]) print names[i] " matches no test of the selected modules and tags; use CLASS or CLASS#METHOD, with the outer class for a @Nested test" >"/dev/stderr"
        if (!used[i]) exit 1
    }
    for (i = 1; i <= count; i++) {
        $0 = selected[i]
        class = module = substr($1, length("warren.") + 1)
        sub(/[.].*/, "", module)
        if (class in has_duration || (module == "systemtest" && $1 in needs_root)) print class, $0
        else print module (has_tag("kernel") ? " in a guest" : $1 in needs_root ? " as root" : ""), $0
    }
}
