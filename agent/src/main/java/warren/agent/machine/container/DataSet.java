// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import warren.control.text.NameHash;
import warren.control.text.UserText;

/// The data that a container keeps. Only one set of data holds a name at a time.
///
/// @param id equal for the containers of one set on this node; empty if the container keeps no data
/// of its own
/// @param instance stays the same when the container restarts, and changes when it is recreated
/// @param hasRoutes whether the container shares routes with a proxy
/// @param isInherited whether the container already ran when this node was upgraded from 0.3.0
public record DataSet(String id, String instance, boolean hasRoutes, boolean isInherited) {
    public static final DataSet NONE = new DataSet("", "", false, false);

    /// The label or option that says whether a container is a replica of others with its name.
    public static final String OPTION = "warren.replica";

    private static final String DOCKER = "docker:";

    /// @param identity what the containers of the set have in common
    public static DataSet ofDocker(String identity, String containerId, boolean hasRoutes) {
        return new DataSet(dockerId(identity), containerId, hasRoutes, false);
    }

    public static String dockerId(String identity) {
        return DOCKER + NameHash.of(identity, 8);
    }

    /// Other engines do not reveal a container's volumes, so its name identifies the set.
    public static DataSet ofName(String container) {
        return new DataSet("name:" + container, container, false, false);
    }

    /// Whether Docker reports the removal of the set with this ID.
    public static boolean isDocker(String id) {
        return id.startsWith(DOCKER);
    }

    public boolean exists() {
        return !id.isEmpty();
    }

    DataSet inherited(boolean inherited) {
        return new DataSet(id, instance, hasRoutes, inherited);
    }

    /// The value of [#OPTION] among an engine's labels or options; empty if it is not set.
    ///
    /// @throws IllegalArgumentException if the value is neither `true` nor `false`
    public static Optional<Boolean> isReplica(JsonNode options) {
        JsonNode value = options.path(OPTION);
        if (value.isMissingNode() || value.isBoolean()) {
            return value.isBoolean() ? Optional.of(value.booleanValue()) : Optional.empty();
        }
        return switch (UserText.keyword(value.stringValue(""))) {
            case "on" -> Optional.of(true);
            case "off" -> Optional.of(false);
            default -> throw new IllegalArgumentException(OPTION + " must be true or false");
        };
    }
}
