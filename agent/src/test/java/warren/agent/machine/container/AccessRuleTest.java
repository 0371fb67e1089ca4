// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class AccessRuleTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "web:5432, backup, *:9187 | web:5432, backup, *:9187",
                "Web:80/TCP  dns/udp,,a_b.c:1-65535, | web:80/tcp, dns/udp, a_b.c:1-65535",
                "\"web:080 web:80-80\" | web:80",
                "NONE | none",
                "123456789012 | 123456789012"
            })
    void hasANormalForm(String text, String normal) {
        assertEquals(normal, AccessRule.parse(text).toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web:",
                ":80",
                "443",
                "80-90",
                "web:0",
                "web:65536",
                "web:9-8",
                "web:http",
                "web:80/sctp",
                "web:80:90",
                "web-*",
                "none",
                "10.100.0.2",
                "10.100.0.0/16",
                "fd00::1",
                "web.warren.internal",
                "a..b",
                "web;accept",
                "$drop",
                "!web"
            })
    void namesAMalformedEntry(String entry) {
        assertRefused('"' + entry + '"', () -> AccessRule.parse("good, " + entry));
    }

    @Test
    void refusesEmptyAndLongLists() {
        String full =
                IntStream.range(0, 64).mapToObj(i -> "c" + i).collect(Collectors.joining(" "));
        assertEquals(64, AccessRule.parse(full).entries().size());
        assertRefused("64 entries", () -> AccessRule.parse(full + " more"));
        assertRefused("1500 characters", () -> AccessRule.parse(full.replace("c", "c".repeat(30))));
        assertRefused("`none`", () -> AccessRule.parse(" , "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "warren.alow",
                "warren.deny",
                "Warren.Allow",
                "WARREN_ALLOW",
                "warren-allow",
                " warren.allow",
                "waren.allow",
                "com.warren.allow",
                "warrenAllow"
            })
    void namesAMisspeltOption(String key) {
        assertRefused(
                key,
                () -> AccessRule.fromOptions(JsonMapper.shared().valueToTree(Map.of(key, "web"))));
    }

    @Test
    void ignoresTheOptionsOfOthers() {
        assertNull(
                AccessRule.fromOptions(
                        JsonMapper.shared()
                                .valueToTree(
                                        Map.of(
                                                "com.docker.network.portmap",
                                                List.of(),
                                                "other.allow",
                                                "",
                                                "WARREN_DEBUG",
                                                "1"))));
        assertRefused(
                "a string",
                () ->
                        AccessRule.fromOptions(
                                JsonMapper.shared()
                                        .valueToTree(Map.of("warren.allow", List.of("web")))));
    }

    private static void assertRefused(String words, Executable action) {
        String message = assertThrows(IllegalArgumentException.class, action).getMessage();
        assertTrue(message.contains(words), message);
    }
}
