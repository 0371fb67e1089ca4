// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.text.UserText;

/// The text of the problems with stable addresses. Pure.
final class StableProblems {
    private StableProblems() {}

    static Diagnosis notInstalled(String container, String reason) {
        return ProblemCode.STABLE_ADDRESS_FAILED
                .of("cannot update the stable addresses of container " + container)
                .because(reason)
                .because(
                        "new names do not resolve there, and the others may lead to replicas that are gone")
                .fix("restart " + container)
                .fix(
                        "if nft has refused a rule, use a kernel with CONFIG_NFT_NUMGEN and CONFIG_NFT_REJECT_INET")
                .fix("use the service's plain name instead of NAME.vip.warren.internal");
    }

    static Diagnosis flowsNotMoved(String container, String reason) {
        return ProblemCode.STABLE_ADDRESS_FAILED
                .of("cannot move the UDP flows of container " + container + " to other replicas")
                .because(reason)
                .because(
                        "new connections work, but a flow to a replica that is gone gets no replies")
                .fix(
                        "if the kernel lacks the module, load it on this node",
                        "modprobe nf_conntrack_netlink")
                .fix("restart " + container);
    }

    static Diagnosis tooMany(String container, String name) {
        return ProblemCode.STABLE_ADDRESS_FAILED
                .of("container " + container + " has asked for too many stable addresses")
                .because(
                        "it already has "
                                + StableClient.MAX_NAMES
                                + ", so "
                                + UserText.shorten(name)
                                + ".vip.warren.internal does not resolve")
                .fix(
                        "use plain names for some services, and restart "
                                + container
                                + " to release its addresses");
    }
}
