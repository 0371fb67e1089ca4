// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/// Implements a large interface, such as [Host], for a test that needs few of its methods.
public final class Stubs {
    private Stubs() {}

    public static <T> T of(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
