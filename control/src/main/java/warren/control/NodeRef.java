// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A node's name and id.
///
/// @param name its last known name
/// @param id its id in hex
public record NodeRef(String name, String id) implements Message {
    /// As in "web-1 (0123456789abcdef)".
    public String title() {
        return name + " (" + id + ")";
    }
}
