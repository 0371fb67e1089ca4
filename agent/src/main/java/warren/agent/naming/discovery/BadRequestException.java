// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

/// A request that the API refuses with status 400. The message is meant for the client.
final class BadRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BadRequestException(String message) {
        super(message, null, false, false);
    }
}
