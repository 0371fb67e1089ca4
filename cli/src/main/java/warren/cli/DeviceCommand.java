// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Durations;
import warren.control.Message;
import warren.control.NewDevice;
import warren.control.Outcome;
import warren.control.Routes;
import warren.control.text.UserText;

/// `warren device add`, `list` and `remove`.
final class DeviceCommand {
    private static final Option NETWORK =
            Option.valued("--network", "NAME", "network to join (default: warren)");
    private static final Option PUBLIC_KEY =
            Option.valued("--public-key", "KEY", "the device's own key (default: generate one)");
    private static final Option ENDPOINT =
            Option.valued(
                    "--endpoint",
                    "HOST[:PORT]",
                    "where the device reaches this node (default: detected)");
    private static final Option NO_DNS = Option.flag("--no-dns", "keep the device's DNS servers");
    private static final Option TTL =
            Option.valued(
                    "--ttl", "DURATION", "time until it is removed, such as 8h (default: never)");
    private static final List<Option> OF_ADD = List.of(NETWORK, PUBLIC_KEY, ENDPOINT, NO_DNS, TTL);

    static final Subcommand COMMAND =
            new Subcommand(
                    "device",
                    "connect laptops and phones with the WireGuard app",
                    List.of("add|list|remove", "[NAME]"),
                    List.of(
                            NETWORK,
                            PUBLIC_KEY,
                            ENDPOINT,
                            NO_DNS,
                            TTL,
                            Option.IF_NEEDED,
                            Option.JSON),
                    DeviceCommand::run);

    private DeviceCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String action = arguments.operand(0);
        for (Option option : OF_ADD) {
            if (arguments.has(option) && !action.equals("add")) {
                throw new UsageException("only add takes " + option.name());
            }
        }
        switch (action) {
            case "add" -> add(arguments, console);
            case "list", "ls" -> list(arguments, console);
            case "remove", "rm" -> remove(arguments, console);
            default -> throw new UsageException("expected add, list or remove");
        }
        return Exit.DONE;
    }

    /// Standard output gets only the file, so that it can be redirected.
    private static void add(Arguments arguments, Console console)
            throws IOException, UsageException {
        String ttlText = arguments.value(TTL);
        Long ttl =
                ttlText != null && !UserText.keyword(ttlText).equals("never")
                        ? (Long) arguments.duration(TTL, Duration.ZERO, Durations.MAX).toSeconds()
                        : null;
        var request =
                new DeviceRequest(
                        arguments.requiredOperand(1, "NAME"),
                        arguments.value(NETWORK),
                        arguments.value(PUBLIC_KEY),
                        arguments.value(ENDPOINT),
                        arguments.has(NO_DNS),
                        ttl);
        PrintStream out = console.secretOut();
        boolean showsQrCode =
                !arguments.has(Option.JSON) && request.publicKey() == null && console.isTerminal();
        PrintStream qrCode = showsQrCode ? console.secretErr() : null;
        Outcome<NewDevice> outcome =
                IfNeeded.call(
                        arguments,
                        console,
                        Routes.ADD_DEVICE,
                        Routes.ADD_DEVICE_IF_NEEDED,
                        request);
        NewDevice added = outcome.get();
        out.print(arguments.has(Option.JSON) ? outcome.jsonText() + "\n" : added.configuration());
        if (out.checkError() && outcome.changed()) {
            DeviceStatus _ =
                    console.agent()
                            .call(Routes.REMOVE_DEVICE, new DeviceRef(added.device().name()));
            throw new IOException("the file could not be written, so the device was not added");
        }
        if (arguments.has(Option.JSON)) {
            return;
        }
        if (qrCode != null) {
            printQrCode(added.configuration(), qrCode);
        }
        DeviceStatus device = added.device();
        console.err()
                .printf(
                        "Device %s has the address %s on network %s%s.%n%s%n",
                        device.name(),
                        device.address(),
                        device.network(),
                        device.expires() == null ? "" : ", until " + device.expires(),
                        request.publicKey() == null
                                ? "Its private key is not stored, so this file cannot be shown again."
                                : "Add its `PrivateKey` to the file's [Interface] section.");
        added.warnings().forEach(warning -> console.err().println("warning: " + warning));
    }

    /// In UTF-8 whatever the locale, which is often unset under sudo.
    private static void printQrCode(String configuration, PrintStream to) {
        String picture = TerminalQrCode.of(configuration);
        String text =
                picture == null
                        ? "The file is too long for a QR code; use a shorter --endpoint.\n"
                        : picture;
        to.writeBytes(("\n" + text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void list(Arguments arguments, Console console)
            throws IOException, UsageException {
        if (arguments.optionalOperand(1) != null) {
            throw new UsageException("list takes no NAME");
        }
        if (arguments.has(Option.IF_NEEDED)) {
            throw new UsageException("only add and remove take --if-needed");
        }
        List<DeviceStatus> devices = console.agent().call(Routes.DEVICES);
        if (arguments.has(Option.JSON)) {
            console.out().println(Message.jsonText(devices));
            return;
        }
        Table table =
                new Table(
                        "NAME",
                        "ADDRESS",
                        "NETWORK",
                        ">HANDSHAKE",
                        ">RECEIVED",
                        ">SENT",
                        "EXPIRES");
        for (DeviceStatus device : devices) {
            table.add(
                    device.name(),
                    device.address(),
                    device.network(),
                    Quantity.age(device.lastHandshakeSeconds()),
                    Quantity.bytes(device.rxBytes()),
                    Quantity.bytes(device.txBytes()),
                    Objects.requireNonNullElse(device.expires(), "never"));
        }
        table.print(console.out());
    }

    private static void remove(Arguments arguments, Console console)
            throws IOException, UsageException {
        Outcome<DeviceStatus> removed =
                IfNeeded.call(
                        arguments,
                        console,
                        Routes.REMOVE_DEVICE,
                        Routes.REMOVE_DEVICE_IF_NEEDED,
                        new DeviceRef(arguments.requiredOperand(1, "NAME")));
        if (arguments.has(Option.JSON)) {
            console.out().println(removed.jsonText());
        } else if (!removed.changed()) {
            console.out().println("This node has no device with that name.");
        }
    }
}
