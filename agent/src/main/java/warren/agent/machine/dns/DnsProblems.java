// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.util.Collection;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.text.NameList;

/// The text of the problems with the resolvers inside containers. Pure.
public final class DnsProblems {
    private DnsProblems() {}

    public static Diagnosis notSetUp(Collection<String> containers, Diagnosis cause) {
        if (ProblemCode.DNS_FAILED.matches(cause)) {
            return cause;
        }
        return ProblemCode.DNS_FAILED
                .of("a container cannot resolve names")
                .because(
                        "cannot set up DNS in container "
                                + NameList.of(containers, 1)
                                + ": "
                                + cause.line())
                .fix("if the agent's retries keep failing, restart the container")
                .fix(ProblemCode.CHECK_LOG);
    }

    public static Diagnosis noServer(String container) {
        return ProblemCode.DNS_FAILED
                .of("container " + container + " cannot resolve names")
                .because("its /etc/resolv.conf has no name server")
                .fix("restart " + container + ", so that its engine writes that file again");
    }
}
