// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren device remove`.
public record DeviceRef(String name) implements Message {}
