// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import warren.control.BuildInfo;
import warren.control.CheckLine;
import warren.control.ContainerStatus;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.FastPathStatus;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerCount;
import warren.control.PeerStatus;
import warren.control.Remedy;
import warren.control.ReportText;
import warren.control.Status;
import warren.control.VersionCount;

/// Compares the text output character by character.
final class StatusTextTest {
    private static final BuildInfo BUILD = new BuildInfo("0.2.0", "0123456789ab");

    private static String printed(Consumer<ReportText> print) {
        return printed(ReportText.UNLIMITED, print);
    }

    private static String printed(int columns, Consumer<ReportText> print) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        print.accept(new ReportText(new PrintStream(bytes, true, StandardCharsets.UTF_8), columns));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void anUninitialisedNodeExplainsWhatToDo() {
        assertEquals(
                """
                This node is not in a cluster. Run `warren init` to create one, or `warren join -`.
                problem: the clock was set back by 3 days [clock]

                version  0.2.0 (commit 0123456789ab)
                """,
                printed(
                        out ->
                                StatusText.print(
                                        Status.withoutNode(
                                                Status.State.UNINITIALISED,
                                                List.of(
                                                        Diagnosis.of(
                                                                "clock",
                                                                "the clock was set back by 3 days"))),
                                        new StatusExtras(null, null, BUILD),
                                        false,
                                        out)));
    }

    @Test
    void aJoinedNodeShowsItselfAndItsContainers() {
        Status status =
                new Status(
                        Status.State.JOINED,
                        "c0ffee",
                        "10.100.0.0/16",
                        new NodeStatus(
                                "alpha",
                                "a1b2c3d4e5f6",
                                "fd00::1",
                                "qqqq=",
                                "userspace",
                                List.of("10.100.0.64/26", "10.100.7.3/32"),
                                List.of(),
                                "0.1.0",
                                List.of("name-push", "networks"),
                                null),
                        List.of(
                                new ContainerStatus("web", "10.100.0.65"),
                                new ContainerStatus("database", "10.100.7.3")),
                        null,
                        new PeerCount(9, 7, 1),
                        List.of("beta", "delta"),
                        List.of(new VersionCount("0.1.0", 7), new VersionCount(null, 2)),
                        null,
                        List.of(
                                Diagnosis.of("peer", "gamma has not answered"),
                                Diagnosis.of("disk", "the disk is full")));
        var extras =
                new StatusExtras(
                        new FastPathStatus("auto", true, 1, List.of("not for web: a qdisc")),
                        null,
                        BUILD);
        assertEquals(
                """
                7 of 9 peers connected, 1 idle
                peer versions: 0.1.0 (7), unknown (2)
                unencrypted (VXLAN) to: beta, delta
                problem: gamma has not answered [peer]
                problem: the disk is full [disk]

                node       alpha (a1b2c3d4e5f6)
                role       admin
                version    0.1.0
                cluster    c0ffee
                network    10.100.0.0/16
                address    fd00::1
                tunnel     userspace
                fast path  active for 1 container; not for web: a qdisc

                CONTAINER  ADDRESS
                web        10.100.0.65
                database   10.100.7.3
                """,
                printed(out -> StatusText.print(status, extras, false, out)));
        assertTrue(
                printed(out -> StatusText.print(status, extras, true, out))
                        .contains(
                                """
                commit        0123456789ab
                capabilities  name-push, networks
                public key    qqqq=
                blocks        10.100.0.64/26, 10.100.7.3/32
                """));
    }

    @Test
    void printsPeersInAlignedColumns() {
        List<PeerStatus> peers =
                List.of(
                        new PeerStatus(
                                "beta",
                                "b1b2c3d4e5f6",
                                "fd00::2",
                                "k=",
                                "alive",
                                "192.0.2.2:51820",
                                7L,
                                1_572_864,
                                512,
                                1420,
                                List.of("10.100.0.0/26"),
                                "0.1.0",
                                List.of("name-push", "networks"),
                                List.of("cannot read gossip datagrams sent by beta"),
                                new PathInfo(PathInfo.Kind.DIRECT, null, null),
                                null,
                                false,
                                null),
                        new PeerStatus(
                                "gamma-in-berlin",
                                "c1b2c3d4e5f6",
                                "fd00::3",
                                "k=",
                                "dead",
                                null,
                                null,
                                0,
                                148,
                                1280,
                                List.of(),
                                null,
                                List.of(),
                                List.of(),
                                new PathInfo(PathInfo.Kind.NONE, null, null),
                                null,
                                false,
                                null));
        assertEquals(
                """
                NAME             ID        ROLE   STATE  PATH    ENDPOINT         HANDSHAKE
                beta             b1b2c3d4  admin  alive  direct  192.0.2.2:51820        7 s
                gamma-in-berlin  c1b2c3d4  admin  dead   none    -                    never
                problem: cannot read gossip datagrams sent by beta
                """,
                printed(out -> PeersCommand.print(peers, false, out)));
        assertTrue(
                printed(out -> PeersCommand.print(peers.subList(0, 1), false, out))
                        .startsWith("NAME  ROLE   STATE  PATH    ENDPOINT         HANDSHAKE\n"));
        assertTrue(
                printed(out -> PeersCommand.print(peers, true, out))
                        .contains(
                                "7 s   1.5 MiB  512 B  1420  0.1.0    k=          name-push,networks  10.100.0.0/26\n"));
        assertEquals(
                "No peers: this is the only node in the cluster.\n",
                printed(out -> PeersCommand.print(List.of(), false, out)));
    }

    @Test
    void aWideTableWrapsItsListsBeforeItsNames() {
        Table table = new Table("CONTAINER", ">SIZE", "ALIASES", "ALLOW");
        table.add(
                "a-long-container-name",
                "1.5 KiB",
                "db,primary,postgres",
                "web:5432, backup, *:9187");
        table.add("web", "0 B", "-", "*");

        assertEquals(
                """
                CONTAINER                 SIZE  ALIASES      ALLOW
                a-long-container-name  1.5 KiB  db,primary,  web:5432,
                                                postgres     backup,
                                                             *:9187
                web                        0 B  -            *
                """,
                printed(out -> table.print(new ReportText(out.out(), 56))));
        assertEquals(
                """
                CONTAINER      SIZE  ALIASES   ALLOW
                a-long-     1.5 KiB  db,       web:5432,
                container-           primary,  backup,
                name                 postgres  *:9187
                web             0 B  -         *
                """,
                printed(out -> table.print(new ReportText(out.out(), 40))));
    }

    @Test
    void choosesTheUnitOfQuantities() {
        assertEquals("1023 B", Quantity.bytes(1023));
        assertEquals("1.0 KiB", Quantity.bytes(1024));
        assertEquals("1.0 MiB", Quantity.bytes(1024 * 1024 - 1));
        assertEquals("8.0 EiB", Quantity.bytes(Long.MAX_VALUE));
        assertEquals("119 s", Quantity.age(119L));
        assertEquals("2 min", Quantity.age(120L));
        assertEquals("2 h", Quantity.age(7200L));
        assertEquals("2 d", Quantity.age(172_800L));
    }

    @Test
    void doctorWrapsItsTableAndRepeatsNothing() {
        List<Remedy> remedies = List.of(Remedy.of("free some space"));
        var disk = new Diagnosis("disk", "the disk is full", List.of(), remedies, null);
        var log = new Diagnosis("log", "the log is full", List.of(), remedies, null);
        List<Diagnosis> problems = List.of(disk, log.on("b"));
        List<CheckLine> steps =
                List.of(
                        new CheckLine("a", "state", CheckLine.State.BAD, disk.line()),
                        new CheckLine("b", "log", CheckLine.State.BAD, log.line()),
                        new CheckLine(
                                "a",
                                "tunnel",
                                CheckLine.State.GOOD,
                                "the tunnel listens on its port and has two peers"));
        var found = new DoctorResult(false, disk.line(), steps, problems);

        assertEquals(
                """
                    2 checks failed
                    problem: the disk is full [disk]
                    problem: on b, the log is full [log]
                      fix: free some space

                         NODE  CHECKED  FOUND
                    BAD  a     state    see [disk] above
                    BAD  b     log      see [log] above
                    ok   a     tunnel   the tunnel listens on its port
                                        and has two peers
                    """,
                printed(50, out -> DoctorCommand.print(found, out)));
    }
}
