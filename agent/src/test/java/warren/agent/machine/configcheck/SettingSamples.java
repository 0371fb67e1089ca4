// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.control.Diagnosis;

/// The problems of `agent.conf`, for the snapshot of all reports.
public final class SettingSamples {
    private SettingSamples() {}

    public static List<Diagnosis> all() {
        List<String> lines =
                List.of(
                        "prot = 51830",
                        "relay = fast",
                        "device-port = 51820",
                        "secret-rotation = 3M",
                        "serve = 9100",
                        "serve = 5432",
                        "proxy = auto",
                        "tunnel = kernel",
                        "websocket-url = wss://host-a.example.com");
        try {
            List<Diagnosis> all =
                    new ArrayList<>(
                            ConfigCheck.parse(AgentConfig.FILE.toString(), lines)
                                    .withoutKernelWireguard()
                                    .report()
                                    .diagnoses());
            all.add(PasswordFile.readable(AgentConfig.FILE));
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
