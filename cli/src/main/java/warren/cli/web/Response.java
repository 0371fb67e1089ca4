// SPDX-License-Identifier: Apache-2.0
package warren.cli.web;

/// An HTTP response with a UTF-8 body.
record Response(int status, String type, String body) {
    static final Response NOT_FOUND = error(404, "not found");

    static Response json(String body) {
        return new Response(200, "application/json", body);
    }

    static Response error(int status, String message) {
        return new Response(status, "text/plain", message);
    }
}
