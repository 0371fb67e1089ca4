// SPDX-License-Identifier: Apache-2.0

/// Explains why nodes and containers reach each other, or do not. Each node looks at its own side;
/// [warren.agent.why.Diagnosis] judges both. Agents ask each other by
/// [warren.agent.why.DiagnosticTransport].
@NullMarked
package warren.agent.why;

import org.jspecify.annotations.NullMarked;
