// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import warren.lab.Command;
import warren.lab.LabException;

/// `./dev bench tunnel`. Exit status 0: measured, perhaps with results missing; 1: could not
/// measure; 2: usage.
final class TunnelBenchmark {
    private static final List<String> NEEDED =
            List.of("ip", "iperf3", "mount", "nsenter", "ping", "unshare", "wg");
    private static final String GO = "wireguard-go";

    /// OpenSSL's mask clears AVX-512 F, DQ, IFMA, CD, BW and VL; see OPENSSL_ia32cap(3). The cipher
    /// of `wireguard-go` uses at most AVX2 anyway.
    private static final Map<String, String> AVX2_ONLY =
            Map.of(
                    "WARREN_IPSEC_MB_ARCH", "avx2",
                    "OPENSSL_ia32cap", ":~0xd0230000",
                    "GLIBC_TUNABLES", "glibc.cpu.hwcaps=-AVX512F,-AVX512VL,-AVX512F_Usable",
                    "WARREN_JAVA_OPTS", "-XX:UseAVX=2");

    private final Options options;
    private final PrintStream err;
    private final DebianPackages packages;
    private final Path logs;

    private TunnelBenchmark(Options options, PrintStream err) {
        this.options = options;
        this.err = err;
        this.packages = new DebianPackages(err);
        this.logs = options.root().resolve("testing/bench/target/tunnel").normalize();
    }

    public static void main(String[] words) {
        System.exit(run(List.of(words), System.out, System.err));
    }

    private static int run(List<String> words, PrintStream out, PrintStream err) {
        if (words.contains("--help") || words.contains("-h")) {
            out.print(Options.USAGE);
            return 0;
        }
        try {
            Options options = Options.parse(words);
            new TunnelBenchmark(options, err).run(out);
            return 0;
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            err.print(Options.USAGE);
            return 2;
        } catch (LabException | IOException e) {
            err.println("bench tunnel: " + e.getMessage());
            return 1;
        }
    }

    private void run(PrintStream out) throws IOException {
        check();
        Origin origin = Origin.here(options.root());
        List<Contender> contenders = contenders();
        Map<String, String> versions = new LinkedHashMap<>();
        contenders.forEach(each -> versions.put(each.name(), each.version()));
        Results results = new Results(options.contenders());
        Report report = new Report(origin, options, versions, results);
        err.print(report.head());
        if (options.soakMinutes() > 0) {
            soak(contenders, out);
            return;
        }
        for (int round = 1; round <= options.rounds(); round++) {
            Round.of(inTurn(contenders, round), round, options, logs, err, results);
        }
        if (options.manyPeers() > 0 && options.family() == Family.V4) {
            manyPeers(contenders, results);
        }
        out.print(report.text());
        Path json = options.json();
        if (json != null) {
            Files.writeString(json, report.json());
        }
        err.println("what the programs printed is in " + logs);
    }

    private void soak(List<Contender> contenders, PrintStream out) {
        for (Contender contender : contenders) {
            Path log = logs.resolve(contender.name().replace(':', '-') + "-soak");
            Soak.Verdict verdict = Soak.of(contender, options, log, err);
            out.print(contender.name() + "\n" + verdict.text());
            if (!verdict.passed()) {
                throw new LabException(contender.name() + " did not pass");
            }
        }
    }

    private void check() {
        List<String> missing = NEEDED.stream().filter(name -> !Command.isThere(name)).toList();
        if (!missing.isEmpty()) {
            throw new LabException("missing: " + String.join(" ", missing));
        }
        if (logs.startsWith("/run")) {
            throw new LabException("a checkout in /run is hidden on the machines");
        }
        if (!Files.isExecutable(launcher())) {
            throw new LabException(launcher() + " is not built: ./dev build");
        }
    }

    private Path launcher() {
        return options.root().resolve("cli/target/dist/bin/warren");
    }

    private List<Contender> contenders() {
        List<Contender> contenders = new ArrayList<>();
        for (String name : options.contenders()) {
            contenders.add(
                    switch (name) {
                        case GO -> wireguardGo();
                        case "nebula" -> new Nebula(packages.fetch("nebula", "-version"));
                        case "veth" -> new BareCable();
                        default -> warren(name);
                    });
        }
        return contenders;
    }

    private Wireguard wireguardGo() {
        DebianPackages.Programs programs = packages.fetch(GO, "--version");
        return new Wireguard(GO, programs.version(), List.of(programs.path(GO)), Map.of());
    }

    /// @param name `warren`, optionally followed by a colon and the backend
    private Wireguard warren(String name) {
        int colon = name.indexOf(':');
        Map<String, String> environment = new HashMap<>(options.avx2() ? AVX2_ONLY : Map.of());
        if (colon >= 0) {
            environment.put("WARREN_AEAD", name.substring(colon + 1));
        }
        List<String> command = List.of(launcher().toString(), "wireguard");
        return new Wireguard(name, "of this checkout", command, environment);
    }

    /// Rotates the order in each round, so that a slow drift of the machine favours no contender.
    private static <T> List<T> inTurn(List<T> all, int round) {
        List<T> turned = new ArrayList<>(all);
        Collections.rotate(turned, round - 1);
        return turned;
    }

    /// Measures each contender once, since [ManyPeers] repeats its measurements itself.
    private void manyPeers(List<Contender> contenders, Results results) {
        for (Contender contender : contenders) {
            if (!(contender instanceof Wireguard wireguard)) {
                continue;
            }
            err.println("%d peers: %s".formatted(options.manyPeers(), contender.name()));
            Path log = logs.resolve(contender.name().replace(':', '-') + "-many");
            try {
                ManyPeers peers = new ManyPeers(options, log);
                results.add(contender.name(), 1, peers.of(wireguard, options.seconds()));
            } catch (LabException e) {
                err.println("  " + e.getMessage());
            }
        }
    }
}
