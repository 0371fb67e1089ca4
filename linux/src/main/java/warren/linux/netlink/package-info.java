// SPDX-License-Identifier: Apache-2.0

/// The netlink protocol: messages and attributes as pure bytes, and the socket that carries them.
///
/// `PayloadWriter` and `AttributeReader` do not depend on a family. `warren.linux.route` builds
/// rtnetlink on them; a generic netlink family can do the same. The codec never throws because of
/// what it reads: the kernel is trusted, but may be of an unknown version.
@NullMarked
package warren.linux.netlink;

import org.jspecify.annotations.NullMarked;
