// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import warren.control.DeviceRef;
import warren.control.DeviceReport;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Durations;
import warren.control.LimitedDeviceRequest;
import warren.control.Message;
import warren.control.NewDevice;
import warren.control.NodeRef;
import warren.control.Outcome;
import warren.control.Remedy;
import warren.control.Routes;
import warren.control.text.NameList;
import warren.control.text.UserText;

/// `warren device add`, `list` and `remove`.
final class DeviceCommand {
    private static final Option NETWORK =
            Option.repeatable("--network", "NAME", "network to join; repeatable (default: warren)");
    private static final Option REACH =
            Option.valued(
                    "--reach", "RULE", "its only destinations, such as wiki:80 (default: all)");
    private static final Option ALL = Option.flag("--all", "list the devices of all gateways");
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
    private static final int NODES_SHOWN = 10;

    static final Subcommand COMMAND =
            new Subcommand(
                    "device",
                    "connect laptops and phones with the WireGuard app",
                    List.of("add|list|remove", "[NAME]"),
                    List.of(
                            NETWORK,
                            REACH,
                            PUBLIC_KEY,
                            ENDPOINT,
                            NO_DNS,
                            TTL,
                            ALL,
                            Option.IF_NEEDED,
                            Option.JSON),
                    DeviceCommand::run);

    private DeviceCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        switch (arguments.operand(0)) {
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
        arguments.requireOnly(
                2,
                NETWORK,
                REACH,
                PUBLIC_KEY,
                ENDPOINT,
                NO_DNS,
                TTL,
                Option.IF_NEEDED,
                Option.JSON);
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
        List<String> further = arguments.values(NETWORK).stream().skip(1).toList();
        Outcome<NewDevice> outcome =
                further.isEmpty() && !arguments.has(REACH)
                        ? IfNeeded.call(
                                arguments,
                                console,
                                Routes.ADD_DEVICE,
                                Routes.ADD_DEVICE_IF_NEEDED,
                                request)
                        : IfNeeded.call(
                                arguments,
                                console,
                                Routes.ADD_LIMITED_DEVICE,
                                Routes.ADD_LIMITED_DEVICE_IF_NEEDED,
                                new LimitedDeviceRequest(request, further, arguments.value(REACH)));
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
        printSummary(added, further, request.publicKey() == null, console);
    }

    private static void printSummary(
            NewDevice added, List<String> further, boolean hasKey, Console console) {
        DeviceStatus device = added.device();
        PrintStream err = console.err();
        err.printf(
                "Device %s has the address %s on network %s%s.%n",
                device.name(),
                device.address(),
                device.network(),
                device.expires() == null ? "" : ", until " + device.expires());
        if (!further.isEmpty()) {
            err.println("It is also on network " + NameList.all(further) + ".");
        }
        if (device.reach() != null) {
            err.println("It may connect only to: " + device.reach());
        }
        err.println(
                hasKey
                        ? "Its private key is not stored, so this file cannot be shown again."
                        : "Add its `PrivateKey` to the file's [Interface] section.");
        console.printWarnings(added.warnings());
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
        arguments.requireOnly(1, ALL, Option.JSON);
        if (arguments.has(ALL)) {
            listAll(arguments, console);
            return;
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
                        "EXPIRES",
                        "REACH");
        for (DeviceStatus device : devices) {
            table.add(
                    device.name(),
                    device.address(),
                    device.network(),
                    Quantity.age(device.lastHandshakeSeconds()),
                    Quantity.bytes(device.rxBytes()),
                    Quantity.bytes(device.txBytes()),
                    Objects.requireNonNullElse(device.expires(), "never"),
                    Objects.requireNonNullElse(device.reach(), "*"));
        }
        table.print(console.out());
    }

    private static void listAll(Arguments arguments, Console console) throws IOException {
        DeviceReport report = console.agent().call(Routes.ALL_DEVICES);
        if (arguments.has(Option.JSON)) {
            console.out().println(report.jsonText());
            return;
        }
        Table table = new Table("NAME", "GATEWAY", "ADDRESS", "NETWORK");
        report.devices()
                .forEach(it -> table.add(it.name(), it.gateway(), it.address(), it.network()));
        table.print(console.out());
        if (!report.outdated().isEmpty()) {
            console.warn(
                    "the list lacks the devices of nodes that run version 0.3.0: "
                            + NameList.of(
                                    report.outdated().stream().map(NodeRef::name).toList(),
                                    NODES_SHOWN),
                    Remedy.of("list the devices on those nodes", "warren device list"));
        }
    }

    private static void remove(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(2, Option.IF_NEEDED, Option.JSON);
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
