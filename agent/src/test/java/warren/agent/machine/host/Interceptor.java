// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;

/// Runs before an operation on the host or on a file, and may make that operation fail.
public interface Interceptor {
    void before(String operation) throws IOException;

    /// Intercepts each method of the interface that may throw an [IOException].
    default <T> T around(Class<T> type, T target) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            if (List.of(method.getExceptionTypes()).contains(IOException.class)) {
                                before(type.getSimpleName() + "." + method.getName());
                            }
                            try {
                                return method.invoke(target, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }
}
