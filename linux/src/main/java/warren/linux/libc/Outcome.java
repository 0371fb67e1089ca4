// SPDX-License-Identifier: Apache-2.0
package warren.linux.libc;

import warren.linux.errno.ErrnoException;

/// Turns the result of a system call into an exception if it is an error. No state.
public final class Outcome {
    private Outcome() {}

    /// Returns a successful result. For an error, throws an exception that names `operation`.
    public static int check(int result, String operation) throws ErrnoException {
        if (result < 0) {
            throw new ErrnoException(operation, -result);
        }
        return result;
    }

    /// Like [#check(int, String)], and also names the target: `ioctl TUNSETIFF wg0`.
    public static int check(int result, String operation, Object object) throws ErrnoException {
        if (result < 0) {
            throw new ErrnoException(operation + " " + object, -result);
        }
        return result;
    }
}
