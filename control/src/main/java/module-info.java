// SPDX-License-Identifier: Apache-2.0

/// The agent's API: its records, their JSON, and a client over a Unix socket.
@SuppressWarnings("module") // warren.agent is compiled later
module warren.control {
    requires transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires transitive tools.jackson.databind;
    requires org.apache.commons.io;

    exports warren.control;
    exports warren.control.text to
            warren.agent,
            warren.cli;
    exports warren.control.http to
            warren.agent;
}
