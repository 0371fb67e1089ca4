// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import warren.net.IpPrefix;

/// A policy routing rule with its destination selector and its owner. Immutable.
///
/// @param destination the rule matches nothing outside it; other selectors may narrow it further
/// @param protocol the program that added it, as in [Route#protocol]
public record RuleEntry(Rule rule, IpPrefix destination, int protocol) {}
