// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import io.helidon.http.Method;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import warren.control.Diagnosis;
import warren.control.ErrorResponse;
import warren.control.MalformedJsonException;
import warren.control.RefusedException;
import warren.control.Route;
import warren.control.Routes;

/// Serves the [Routes] on the agent's Unix socket.
public record HttpApi(AgentApi agent) {
    private static final Logger LOG = System.getLogger(HttpApi.class.getName());

    /// The largest real request is CNI's `GC`, with about 120 bytes for each container.
    static final int BODY_LIMIT = 1 << 20;

    /// Starts the server. The caller must hold the agent's lock, and the socket's directory must be
    /// private.
    public static JsonServer start(
            AgentApi agent, Path socket, JsonServer.BeforeRestore restoreLock) throws IOException {
        return JsonServer.start(socket, BODY_LIMIT, new HttpApi(agent)::route, restoreLock);
    }

    private void route(HttpRouting.Builder routing) {
        for (Route<?, ?> route : Routes.all()) {
            routing.route(Method.create(route.method()), route.path(), handler(route));
        }
        routing.get("/metrics", new MetricsRoute(agent::metrics))
                .post("/v1/cni", this::cni)
                .any(
                        (_, response) ->
                                fail(
                                        response,
                                        404,
                                        RefusedException.of(
                                                "the agent has no such endpoint",
                                                "check that the agent and the command are the same version")));
    }

    private void cni(ServerRequest request, ServerResponse response) throws IOException {
        CniResponse answer = agent.cni(RequestBodies.of(request));
        byte[] json = answer.json().getBytes(StandardCharsets.UTF_8);
        JsonServer.send(response, answer.isDone() ? 200 : 409, json);
    }

    private <Q, R> Handler handler(Route<Q, R> route) {
        return (request, response) -> {
            try {
                R result =
                        agent.call(route, route.request().reader().read(RequestBodies.of(request)));
                JsonServer.send(response, 200, route.response().writer().apply(result));
            } catch (MalformedJsonException e) {
                fail(response, 400, e);
            } catch (RefusedException e) {
                fail(response, 409, e);
            } catch (IOException e) {
                LOG.log(
                        Level.WARNING,
                        "request failed path={0} reason={1}",
                        request.path().path(),
                        Diagnosis.of(e).line());
                fail(response, 500, e);
            }
        };
    }

    private static void fail(ServerResponse response, int status, IOException failure) {
        JsonServer.send(response, status, ErrorResponse.of(failure).json());
    }
}
