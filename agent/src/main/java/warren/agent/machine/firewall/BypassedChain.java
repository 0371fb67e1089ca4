// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

/// A chain of another program whose rules could treat container traffic differently if the fast
/// path did not bypass them. Immutable.
///
/// @param hook from which packets reach the chain, such as `prerouting`
/// @param name as `FAMILY TABLE CHAIN`, or for legacy iptables as `PROGRAM TABLE CHAIN`
public record BypassedChain(String hook, String name) {}
