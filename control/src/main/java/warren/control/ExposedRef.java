// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren expose remove`.
public record ExposedRef(String name) implements Message {}
