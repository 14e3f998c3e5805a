/**
 * The connector's exceptions, and the translation of client failures into them.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvException} defines the error conditions and creates the exceptions.
 *   <li>{@code ClusterFailures} translates the failures of the client, on the driver and in tasks.
 *   <li>{@code ArithmeticErrors} creates Spark's own exceptions for expressions that fail in a
 *       store.
 * </ol>
 *
 * <p>Invariant: each error has an error condition that applications can test, and a message that
 * suits SQL, Java and Python users.
 *
 * <p>Threading: stateless.
 */
@NullMarked
package io.arrowraft.spark.planner.error;

import org.jspecify.annotations.NullMarked;
