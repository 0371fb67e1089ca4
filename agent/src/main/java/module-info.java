// SPDX-License-Identifier: Apache-2.0

/// The node's daemon. It computes the desired state from records and containers, and reconciles the
/// kernel with it.
@SuppressWarnings({
    "module", // warren.cli is compiled later
    "requires-automatic" // packaging/add-descriptors makes them explicit
})
module warren.agent {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires java.logging;
    requires transitive warren.net;
    requires warren.wireguard;
    requires warren.linux;
    requires warren.tunnel;
    requires warren.cluster;
    requires warren.paths;
    requires warren.websocket;
    requires transitive warren.control;
    requires io.helidon.webserver;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;

    exports warren.agent to
            warren.cli;
    exports warren.agent.base.config to
            warren.cli;
    exports warren.agent.base.problem to
            warren.cli;
    exports warren.agent.machine.configcheck to
            warren.cli;
    exports warren.agent.machine.process to
            warren.cli;
}
