// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A node whose traffic a report lacks, in whole or in part.
public record MissingNode(String name, String id, Reason reason) implements Message {
    public enum Reason {
        /// The node has not answered in time, or is dead.
        SILENT,
        /// The node runs version 0.3.0.
        OUTDATED,
        /// The node has too much traffic to list, or could not read all of its tables.
        INCOMPLETE,
        UNKNOWN
    }
}
