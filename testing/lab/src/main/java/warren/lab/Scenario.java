// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/// Marks a test class whose `@Test` methods are steps on one shared cluster, in `@Order`.
///
/// Selecting a step also runs the steps before it, so that each test passes when selected alone.
/// Steps tagged `long` are run only for another such step: the others must not depend on them.
/// After a failed step, the later ones fail at once instead of waiting for their timeouts.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(ScenarioExtension.class)
public @interface Scenario {}
