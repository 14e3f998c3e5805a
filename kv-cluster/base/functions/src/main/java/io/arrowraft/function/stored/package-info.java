/**
 * Evaluates the expressions that a schema stores. {@link io.arrowraft.function.stored.RowRules} is
 * the entry point, and every writer of a table uses it. This package implements the operators for
 * single rows, and calls the library for everything else.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An expression has the value that it has in a query of its dialect, in Spark's ANSI mode or
 *       MySQL's strict mode, and fails where that fails. There are two exceptions: Spark rounds a
 *       negated decimal to 34 digits, and before Java 19 it can give a double more decimal digits
 *       than necessary.
 *   <li>The time and random numbers come only from a {@link
 *       io.arrowraft.function.stored.WriteContext}. A result depends on the JDK only through the
 *       rules of a named time zone.
 *   <li>The memory and the work of each evaluation are limited.
 * </ol>
 *
 * <p>Threading: the public classes are thread-safe.
 */
@NullMarked
package io.arrowraft.function.stored;

import org.jspecify.annotations.NullMarked;
