// SPDX-License-Identifier: Apache-2.0

/// The scenario generator of `testing/systemtest/explore.md`.
///
/// `Generator` turns a seed into `Step`s. `World` is the state after some steps, from which
/// `Connectivity`, `Policy`, `Deadlines` and `Blame` derive what Warren must do. All of these are
/// pure. `Runner` performs the steps on a `Testbed`, where `Check` and `LeakJudge` compare real
/// traffic and reports with the model. `Reducer` shortens a scenario that failed.
@NullMarked
package warren.systemtest.explore;

import org.jspecify.annotations.NullMarked;
