/**
 * Converts values for a column as MySQL does: {@code 2.5} becomes 3 in an {@code INT}, and {@code
 * 2} the second member of an {@code ENUM}. The statements of the SQL server and stored expressions
 * both use {@link io.arrowraft.function.assign.ValueConverter}.
 *
 * <p>Threading: converters are immutable and thread-safe.
 */
@NullMarked
package io.arrowraft.function.assign;

import org.jspecify.annotations.NullMarked;
