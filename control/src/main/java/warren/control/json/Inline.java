// SPDX-License-Identifier: Apache-2.0
package warren.control.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Puts the fields of this component into the enclosing JSON object. An exported record cannot
/// gain a component, so a response gains a field through a wrapper that inlines the exported
/// record.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Inline {}
