// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.engine.docker.ShareConsent.Result;
import warren.agent.naming.discovery.ShareLabel;

class ShareConsentTest {
    private static final String ID = "sha256:" + "1".repeat(64);
    private static final String IMAGE = "/images/" + ID + "/json";
    private static final ShareLabel TRAEFIK = new ShareLabel("traefik");

    private final Map<String, String> answers = new HashMap<>();
    private final ShareConsent consent =
            new ShareConsent(
                    (path, pointers) -> {
                        String json =
                                answers.get(URLDecoder.decode(path, UTF_8).replace('"', '\''));
                        return json == null
                                ? null
                                : ShareConsent.strings(
                                        new ByteArrayInputStream(
                                                json.replace('\'', '"').getBytes(UTF_8)),
                                        pointers);
                    });

    private Result check(String container, ShareLabel share) throws IOException {
        answers.putIfAbsent(
                "/containers/" + container + "/json",
                "{'Image':'%s','Config':{'Image':'app:latest'}}".formatted(ID));
        return consent.check(container, share);
    }

    private static String image(String architecture, String labels) {
        return "{'Architecture':'%s','RootFS':{'Type':'layers'},'Config':{'Labels':%s}}"
                .formatted(architecture, labels);
    }

    @ParameterizedTest
    @ValueSource(strings = {"traefik", "traefik,confirmed", "[traefik; DB_]", " traefik ,"})
    void anImageCannotConfirmItself(String value) throws IOException {
        answers.put(IMAGE, image("amd64", "{'warren.share':'" + value + "'}"));
        ShareLabel share = new ShareLabel(value);

        assertEquals(Result.SAME_AS_IMAGE, check("a", share));
        assertEquals(Result.GIVEN, check("b", share.confirmed()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "{}", "{'warren.share':'DB_'}", "{'Warren.share':'traefik'}"})
    void aValueThatTheImageLacksIsTheUsers(String labels) throws IOException {
        answers.put(IMAGE, image("amd64", labels));
        assertEquals(Result.GIVEN, check("a", TRAEFIK));
    }

    @Test
    void aMissingImageAffectsOnlyContainersThatWereNotCheckedBefore() throws IOException {
        answers.put(IMAGE, image("amd64", "null"));
        assertEquals(Result.GIVEN, check("a", TRAEFIK));

        answers.put(IMAGE, "{'Architecture':'','RootFS':{},'Config':{}}");
        assertEquals(Result.IMAGE_MISSING, check("b", TRAEFIK));
        answers.remove(IMAGE);
        assertEquals(Result.IMAGE_MISSING, check("b", TRAEFIK));
        assertEquals(Result.GIVEN, check("a", TRAEFIK));
    }

    @Test
    void theContainersOwnPlatformCounts() throws IOException {
        answers.put(
                "/containers/a/json",
                "{'Image':'%s','ImageManifestDescriptor':{'platform':{'os':'linux','architecture':'386'}}}"
                        .formatted(ID));
        String query = IMAGE + "?platform={'architecture':'386','os':'linux'}";
        answers.put(IMAGE, image("amd64", "null"));
        answers.put(query, image("386", "{'warren.share':'traefik'}"));
        assertEquals(Result.SAME_AS_IMAGE, check("a", TRAEFIK));

        answers.put(query, answers.get(IMAGE));
        assertEquals(Result.IMAGE_MISSING, check("a", TRAEFIK), "if Docker ignores the platform");
    }

    @Test
    void aTagIsNoImageId() {
        answers.put("/containers/a/json", "{'Image':'app:latest'}");
        answers.put("/images/app:latest/json", image("amd64", "null"));
        assertThrows(IOException.class, () -> check("a", TRAEFIK));
    }
}
