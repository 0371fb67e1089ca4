// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

/// The fake must keep the contract, or tests that use it prove nothing.
class FakeTunnelTest extends TunnelContract {
    private final FakeTunnel tunnel = new FakeTunnel();

    @Override
    Tunnel tunnel() {
        return tunnel;
    }
}
