// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import warren.control.Route;

/// The handlers of routes. Thread-safe.
public final class RouteTable {
    /// Handles a request, under the rules of [AgentApi] for threads and exceptions.
    public interface Handler<Q, R> {
        R handle(Q request) throws IOException;
    }

    private final Map<Route<?, ?>, Handler<?, ?>> handlers = new ConcurrentHashMap<>();

    public <Q, R> void add(Route<Q, R> route, Handler<Q, R> handler) {
        if (handlers.putIfAbsent(route, handler) != null) {
            throw new IllegalStateException("a second handler for " + route.path());
        }
    }

    public boolean has(Route<?, ?> route) {
        return handlers.containsKey(route);
    }

    @SuppressWarnings("unchecked") // add() accepts only a handler of the route's types
    public <Q, R> R call(Route<Q, R> route, Q request) throws IOException {
        return ((Handler<Q, R>) Objects.requireNonNull(handlers.get(route), route.path()))
                .handle(request);
    }
}
