// SPDX-License-Identifier: Apache-2.0
/// What a container with the label `warren.share` reveals, and how other nodes ask for it.
@NullMarked
package warren.agent.share;

import org.jspecify.annotations.NullMarked;
