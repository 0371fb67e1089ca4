// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

/// The entry point of a tunnel process. A class of its own, so that it loads no other module.
public final class WireguardMain {
    private WireguardMain() {}

    /// Runs the tunnel and exits with its exit code.
    public static void main(String[] arguments) {
        int code = WireguardProcess.run(arguments, System.out, System.err);
        System.out.flush();
        System.err.flush();
        Runtime.getRuntime().halt(code);
    }
}
