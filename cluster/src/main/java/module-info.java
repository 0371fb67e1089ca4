// SPDX-License-Identifier: Apache-2.0

/// Node records, membership, secrets and the join exchange, as pure state machines.
module warren.cluster {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires transitive warren.net;
    requires warren.wireguard;

    exports warren.cluster.node;
    exports warren.cluster.network;
    exports warren.cluster.probe;
    exports warren.cluster.secret;
    exports warren.cluster.policy;
    exports warren.cluster.join;
    exports warren.cluster.address;
    exports warren.cluster.gossip;
    exports warren.cluster.store;
}
