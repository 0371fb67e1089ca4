// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static warren.control.text.ShellText.quote;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.control.Remedy;

/// What `status` says about a state file that the agent cannot rebuild. `leave --force` destroys
/// the node's identity, so a remedy offers it only where nothing else can work.
public final class StateProblems {
    private static final String FREE_SPACE = "free space in that directory, or make it writable";
    private static final Remedy RESTORE =
            Remedy.of("restore it from a backup, and the agent resumes automatically");
    private static final Remedy COPY =
            Remedy.of(
                    "copy it from another node of this cluster, but never from an admin to a worker");
    private static final Remedy RESET =
            Remedy.of(
                    "if there is no other copy, reset this node and then join again",
                    "warren leave --force");

    static final List<Remedy> UNIQUE = List.of(RESTORE, RESET);
    static final List<Remedy> MARKER = List.of(RESTORE, Remedy.of("empty the file"));
    static final List<Remedy> SHARED = List.of(RESTORE, COPY);
    static final List<Remedy> SHARED_IF_ANY = List.of(RESTORE, COPY, RESET);

    static final String MISSING = "the file is missing";

    private StateProblems() {}

    static Diagnosis damaged(Path file, @Nullable String what, List<Remedy> remedies) {
        return new Diagnosis(
                ProblemCode.STATE_DAMAGED.label(),
                "cannot use " + file,
                Stream.ofNullable(what).toList(),
                remedies,
                null);
    }

    static Diagnosis unwritable(Path directory, String reason) {
        return ProblemCode.STATE_UNWRITABLE
                .of("the state of this node cannot be saved in " + directory)
                .because(reason)
                .because("new containers cannot be attached")
                .fix(FREE_SPACE);
    }

    /// The default settings take only the name and the timeout from the record. It does not
    /// distinguish configured endpoints from detected ones.
    static Diagnosis settings(Path file, @Nullable String what, NodeRecord own) {
        byte[] defaults =
                new NodeSettings(own.name(), List.of(), List.of(), List.of(), own.forgetAfter())
                        .json();
        return damaged(file, what, List.of(RESTORE))
                .fix(
                        "write default settings on this node, and then repeat any `warren endpoint --set` and `warren trust`")
                .withCommand(write(new String(defaults, StandardCharsets.UTF_8), file));
    }

    static Diagnosis pendingPeers(Path file, @Nullable String what) {
        return optional(
                file, what, "which then no longer waits for members that are not upgraded yet");
    }

    /// A damaged file without which the node can run.
    static Diagnosis optional(Path file, @Nullable String what, String consequence) {
        return damaged(file, what, List.of(RESTORE))
                .fix("delete the file on this node, " + consequence)
                .withCommand("rm " + quote(file.toString()));
    }

    /// Other files of a node exist, but `records` does not.
    public static Diagnosis recordsMissing(Path file) {
        return ProblemCode.STATE_MISSING
                .of(file + " is missing")
                .because("the directory holds other files of a node")
                .fix(RESTORE)
                .fix(COPY)
                .fix(RESET);
    }

    /// A tunnel is running, but no file of its node exists.
    public static Diagnosis allMissing(Path directory) {
        return ProblemCode.STATE_MISSING
                .of("this node's state is missing in " + directory)
                .because("the node's tunnel is still running")
                .fix(RESTORE)
                .fix("without a backup, remove what is left of this node", "warren leave --force");
    }

    /// @param names the containers that still have a link
    public static Diagnosis containers(Path file, boolean missing, String names) {
        return damaged(file, missing ? MISSING : "the file is damaged", List.of(RESTORE))
                .because("these containers are still connected: " + names)
                .fix(
                        "disconnect the containers with an empty list on this node, and then restart or reattach them")
                .withCommand(write("[]", file));
    }

    private static String write(String content, Path file) {
        return "(umask 077; echo " + quote(content) + " > " + quote(file.toString()) + ")";
    }

    public static ProblemException notSaved(Path file, String reason, IOException cause) {
        return new ProblemException(
                Diagnosis.of("cannot save " + file + ": " + reason).fix(FREE_SPACE), cause);
    }
}
