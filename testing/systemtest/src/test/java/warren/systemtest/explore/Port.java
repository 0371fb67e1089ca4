// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

/// The TCP ports of every [Application], about which `why` is asked.
enum Port {
    OPEN(7000),
    CLOSED(7001),
    /// Has a listener on 127.0.0.1 only.
    LOCALHOST(7002),
    /// Open, but not listed in a rule with `ports=some`.
    EXCLUDED(7003),
    /// `why` gets no port, and its verdict must hold for the open port.
    NONE(7000);

    final int number;

    Port(int number) {
        this.number = number;
    }

    /// The second operand of `why`.
    String on(String host) {
        return this == NONE ? host : host + ":" + number;
    }
}
