// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.naming.discovery.ShareLabel;

/// Finds out whether the user has set a container's `warren.share`. Docker copies an image's labels
/// to its containers and does not record their origin, so only a value that differs from the
/// image's is known to be the user's. Thread-safe.
final class ShareConsent {
    enum Result {
        GIVEN,
        SAME_AS_IMAGE,
        /// Docker no longer has the container's image, or the image's configuration.
        IMAGE_MISSING
    }

    interface Inspector {
        /// The result of [#strings] for Docker's response; null if the object does not exist.
        @Nullable Map<String, String> inspect(String path, Set<String> pointers) throws IOException;
    }

    /// The image's ID. `/Config/Image` is a tag, which may have moved to another image.
    private static final String IMAGE = "/Image";

    /// Set from Docker 28 with the containerd image store, where one ID covers several platforms.
    private static final String PLATFORM = "/ImageManifestDescriptor/platform/";

    private static final Set<String> CONTAINER_FIELDS =
            Set.of(IMAGE, PLATFORM + "os", PLATFORM + "architecture", PLATFORM + "variant");

    private static final String LABEL = "/Config/Labels/" + ShareLabel.NAME;
    private static final String ARCHITECTURE = "/Architecture";
    private static final String ROOT_TYPE = "/RootFS/Type";

    private static final int REMEMBERED = 4096;

    /// The IDs of the containers that were last found to have consent. Their labels cannot change,
    /// and they stay shared if their image is deleted while the agent runs.
    private final SequencedSet<String> given = new LinkedHashSet<>();

    private final Inspector docker;

    ShareConsent(Inspector docker) {
        this.docker = docker;
    }

    Result check(String id, ShareLabel share) throws IOException {
        boolean known;
        synchronized (given) {
            known = given.contains(id);
        }
        Result result = known ? Result.GIVEN : compareWithImage(id, share);
        if (result == Result.GIVEN) {
            synchronized (given) {
                given.addLast(id);
                if (given.size() > REMEMBERED) {
                    given.removeFirst();
                }
            }
        }
        return result;
    }

    private Result compareWithImage(String id, ShareLabel share) throws IOException {
        Map<String, String> container =
                docker.inspect("/containers/" + id + "/json", CONTAINER_FIELDS);
        String imageId = container == null ? "" : container.getOrDefault(IMAGE, "");
        if (container == null || !imageId.matches("[a-z0-9]+:[0-9a-f]{64,128}")) {
            throw new IOException("the container has no valid image ID");
        }
        Map<String, String> image =
                docker.inspect(
                        "/images/" + imageId + "/json" + platformQuery(container),
                        Set.of(LABEL, ARCHITECTURE, ROOT_TYPE));
        // The containerd store answers with empty fields if the configuration is gone.
        if (image == null || image.getOrDefault(ROOT_TYPE, "").isEmpty()) {
            return Result.IMAGE_MISSING;
        }
        // Docker 28.0 names the container's platform, but ignores it in the request.
        String architecture = container.get(PLATFORM + "architecture");
        if (architecture != null && !architecture.equals(image.get(ARCHITECTURE))) {
            return Result.IMAGE_MISSING;
        }
        return share.text().equals(image.get(LABEL)) ? Result.SAME_AS_IMAGE : Result.GIVEN;
    }

    private static String platformQuery(Map<String, String> container) {
        Map<String, String> platform = new TreeMap<>();
        container.forEach(
                (pointer, value) -> {
                    if (pointer.startsWith(PLATFORM)) {
                        platform.put(pointer.substring(PLATFORM.length()), value);
                    }
                });
        String json = JsonMapper.shared().writeValueAsString(platform);
        return platform.isEmpty()
                ? ""
                : "?platform=" + URLEncoder.encode(json, StandardCharsets.UTF_8);
    }

    /// The strings at some JSON pointers. Everything else is skipped, because it can have any size.
    static Map<String, String> strings(InputStream response, Set<String> pointers) {
        Map<String, String> found = new HashMap<>();
        try (JsonParser json = JsonMapper.shared().createParser(response)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String pointer = json.streamReadContext().pathAsPointer().toString();
                if (token == JsonToken.VALUE_STRING && pointers.contains(pointer)) {
                    found.put(pointer, BoundedText.read(json));
                }
            }
        }
        return found;
    }
}
