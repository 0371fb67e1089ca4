// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Runs both sides of a join against each other in memory, optionally with an attacker in the
/// middle.
public final class JoinPipe {
    private JoinPipe() {}

    /// An attacker between the two sides.
    public interface Middle {
        byte[] toResponder(byte[] bytes);

        byte[] toInitiator(byte[] bytes);

        static Middle honest() {
            return of(UnaryOperator.identity(), UnaryOperator.identity());
        }

        static Middle of(UnaryOperator<byte[]> toResponder, UnaryOperator<byte[]> toInitiator) {
            return new Middle() {
                @Override
                public byte[] toResponder(byte[] bytes) {
                    return toResponder.apply(bytes);
                }

                @Override
                public byte[] toInitiator(byte[] bytes) {
                    return toInitiator.apply(bytes);
                }
            };
        }
    }

    /// @return the initiator's last steps, preceded by the responder's
    public static List<JoinAction> run(
            JoinInitiator initiator,
            JoinResponder responder,
            Consumer<JoinAction.Install> installer) {
        return run(initiator, responder, installer, Middle.honest());
    }

    public static List<JoinAction> run(
            JoinInitiator initiator,
            JoinResponder responder,
            Consumer<JoinAction.Install> installer,
            Middle middle) {
        List<JoinAction> ends = new ArrayList<>();
        List<byte[]> up = bytes(initiator.start(), ends);
        while (!up.isEmpty()) {
            List<JoinAction> answers = new ArrayList<>();
            for (byte[] bytes : up) {
                answers.addAll(responder.onBytes(middle.toResponder(bytes)));
            }
            for (JoinAction step : List.copyOf(answers)) {
                if (step instanceof JoinAction.Install install) {
                    installer.accept(install);
                    responder.installed().forEachRemaining(answers::add);
                }
            }
            List<JoinAction> replies = new ArrayList<>();
            for (byte[] bytes : bytes(answers, ends)) {
                replies.addAll(initiator.onBytes(middle.toInitiator(bytes)));
            }
            up = bytes(replies, ends);
        }
        ends.addAll(responder.onEnd());
        ends.addAll(initiator.onEnd());
        responder.close();
        initiator.close();
        return ends;
    }

    private static List<byte[]> bytes(List<JoinAction> steps, List<JoinAction> others) {
        List<byte[]> bytes = new ArrayList<>();
        for (JoinAction step : steps) {
            if (step instanceof JoinAction.Send(byte[] sent)) {
                bytes.add(sent);
            } else {
                others.add(step);
            }
        }
        return bytes;
    }
}
