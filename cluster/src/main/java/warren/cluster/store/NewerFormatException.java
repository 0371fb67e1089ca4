// SPDX-License-Identifier: Apache-2.0
package warren.cluster.store;

/// A state file was written by a later release. It is not damaged and must not be replaced.
public final class NewerFormatException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    NewerFormatException(int found, int supported) {
        super(
                "it was written by a newer release (format "
                        + found
                        + ", this release reads up to "
                        + supported
                        + "); upgrade Warren on this machine");
    }
}
