// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Base64;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.control.ContainerStatus;
import warren.control.MemberQuestion;
import warren.control.Message;

/// Prints a request and its response in Base64, one datagram per line.
final class DiagnosticSamples {
    static void main() throws ReflectiveOperationException {
        print("REQUEST", new MemberQuestion(MemberQuestion.Ask.ECHO, "a1b2", null, null));
        print("RESPONSE", new ContainerStatus("beta", "10.100.0.1"));
    }

    private static void print(String kind, Message message) throws ReflectiveOperationException {
        Field code = DiagnosticDatagram.class.getDeclaredField(kind);
        Method encode =
                DiagnosticDatagram.class.getDeclaredMethod(
                        "encode", byte.class, long.class, byte[].class);
        code.setAccessible(true);
        encode.setAccessible(true);
        IO.println(
                Base64.getEncoder()
                        .encodeToString(
                                (byte[]) encode.invoke(null, code.get(null), 42L, message.json())));
    }
}
