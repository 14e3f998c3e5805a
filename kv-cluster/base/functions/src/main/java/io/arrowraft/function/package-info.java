/**
 * The types with which a scalar function is written. The package {@code registry} finds functions,
 * {@code value} calls them on Java objects, and most other subpackages are families of functions.
 *
 * <ol>
 *   <li>A result depends only on the arguments. The time zone and the SQL mode are arguments, and
 *       the JDK's locale data, Unicode tables and number formatting are not used.
 *   <li>A function fails only with an {@link io.arrowraft.function.EvaluationException}, whatever
 *       arguments a client sends.
 *   <li>A function reports superlinear work and large allocations before it performs them.
 *   <li>Plans and schemas refer to a function by its name, so the meaning of a name never changes.
 * </ol>
 *
 * <p>The library is thread-safe. A prepared call is used by one thread at a time.
 */
@NullMarked
package io.arrowraft.function;

import org.jspecify.annotations.NullMarked;
