# SPDX-License-Identifier: Apache-2.0
#
# Converts one JUnit XML report to the input of count-results.awk.
# Variables: variant; for a dry run, listed_as and listed_reason replace each test's outcome and reason.
# If times names a file, a line of SECONDS and CLASS is appended to it for each class.

function attribute(key,    text) {
    if (!match($0, "[ \n]" key "=\"[^\"]*\"")) return ""
    text = substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 4)
    gsub(/[\t\n]|&#10;/, " ", text)
    gsub(/&lt;/, "<", text)
    gsub(/&gt;/, ">", text)
    gsub(/&quot;/, "\"", text)
    gsub(/&apos;/, "'", text)
    gsub(/&amp;/, "\\&", text)
    return text
}

function finish_test() {
    if (test == "") return
    if (listed_as != "") print listed_as, variant, test, listed_reason
    else print outcome, variant, test, substr(reason, 1, 200)
    test = ""
}

BEGIN { RS = "<"; OFS = "\t" }

# Test output may contain anything, including markup.
in_cdata || /^!\[CDATA\[/ { in_cdata = !index($0, "]]>"); next }

# Surefire reports one suite per class, whose time includes the setup. The console launcher has only the times of the tests.
/^testsuite[ \n]/ { suite = attribute("name"); suite_seconds = attribute("time") }

/^testcase[ \n]/ {
    finish_test()
    # The console launcher reports an engine without tests as a test case.
    if (attribute("name") != "JUnit Jupiter") {
        test = attribute("classname") "#" attribute("name")
        seconds[attribute("classname")] += attribute("time")
    }
    outcome = "passed"
    reason = ""
}
/^skipped[ \n\/>]/ && outcome != "failed" { outcome = "skipped"; reason = attribute("message") }
/^(failure|error|flakyFailure|flakyError)[ \n\/>]/ { outcome = "failed"; reason = attribute("message") }
/^\/testsuite>/ || /^testsuite .*\/>/ { finish_test(); complete = 1 }

END {
    if (!complete) print "failed", variant, ARGV[1], "incomplete report"
    if (suite in seconds) seconds[suite] = suite_seconds
    if (times != "") for (class in seconds) print int(seconds[class]), class (variant == "" ? "" : " [" variant "]") >>times
}
