// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Writes the result of this method as a further JSON field. The API repeats some facts in a second
/// form, such as a path as text. A record stores the fact once, and reading ignores the field.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Derived {
    /// The position among the object's fields, from 0.
    int value();
}
