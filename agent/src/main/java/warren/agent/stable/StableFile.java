// SPDX-License-Identifier: Apache-2.0
package warren.agent.stable;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.firewall.StableRules;
import warren.agent.store.StateDirectory;
import warren.net.IpAddress;

/// `stable-addresses.json`: the names that each client has asked for, so that a restarted agent
/// keeps
/// them current. Like the clients, the file lasts until a reboot. No failure here stops the agent.
record StableFile(StateDirectory directory) {
    private static final Logger LOG = System.getLogger(StableFile.class.getName());
    private static final String NAME = "stable-addresses.json";

    /// @param attachments the keys of the client's attachments
    record Entry(List<String> attachments, Map<String, IpAddress> addresses) {}

    List<Entry> load() {
        try {
            byte[] file = directory.read(NAME);
            return file == null
                    ? List.of()
                    : JsonMapper.shared()
                            .readTree(file)
                            .valueStream()
                            .map(StableFile::entry)
                            .toList();
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            LOG.log(Level.WARNING, "saved stable addresses ignored reason={0}", e.getMessage());
            return List.of();
        }
    }

    private static Entry entry(JsonNode tree) {
        Map<String, IpAddress> addresses = new HashMap<>();
        tree.path("addresses")
                .forEachEntry(
                        (name, address) ->
                                addresses.put(name, IpAddress.parse(address.stringValue(""))));
        if (!addresses.values().stream().allMatch(StableRules.RANGE::contains)) {
            throw new IllegalArgumentException("an address is outside " + StableRules.RANGE);
        }
        return new Entry(
                tree.path("attachments").valueStream().map(it -> it.stringValue("")).toList(),
                addresses);
    }

    void save(List<Entry> entries) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (Entry entry : entries) {
            ObjectNode tree = all.addObject();
            entry.attachments.forEach(tree.putArray("attachments")::add);
            ObjectNode addresses = tree.putObject("addresses");
            entry.addresses.forEach((name, address) -> addresses.put(name, address.toString()));
        }
        try {
            directory.write(NAME, JsonMapper.shared().writeValueAsBytes(all));

        } catch (IOException e) {
            LOG.log(Level.WARNING, "stable addresses not saved reason={0}", e.getMessage());
        }
    }
}
