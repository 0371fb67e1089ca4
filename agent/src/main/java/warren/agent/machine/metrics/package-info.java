// SPDX-License-Identifier: Apache-2.0

/// Defines, formats and serves Prometheus metrics.
@NullMarked
package warren.agent.machine.metrics;

import org.jspecify.annotations.NullMarked;
