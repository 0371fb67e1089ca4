// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.nio.file.Path;
import warren.agent.machine.process.Tool;
import warren.control.ProblemException;
import warren.linux.namespace.NetworkNamespace;

/// The program `nft`, run in the calling thread's network namespace.
///
/// @param program its name or path
record Nft(String program) {
    static final Nft SYSTEM = new Nft("nft");

    /// Applies a script in one transaction.
    void load(String script) throws IOException {
        Tool.runAs(program, script, file(), "-f", "-");
    }

    /// Has the kernel validate a script without applying it.
    void check(String script) throws IOException {
        Tool.runAs(program, script, file(), "-cf", "-");
    }

    /// Applies a script in another namespace. A thread inside it must not start the process: the
    /// JDK's process reaper would inherit the namespace and keep it alive.
    void loadIn(NetworkNamespace namespace, String script) throws IOException {
        Tool.runAs(program, script, "nsenter", "--net=" + namespace.path(), file(), "-f", "-");
    }

    private String file() throws IOException {
        Path file = Tool.find(program);
        if (file == null) {
            throw new ProblemException(RulesetProblems.nftMissing(), null);
        }
        return file.toString();
    }
}
