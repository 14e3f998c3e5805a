/**
 * The features that the engine does not implement itself: change queries, bulk writes, and the
 * catalog behind Spark's DDL. The package {@code execute.route.spark} implements them with the
 * Spark connector, and is the only one that may import it.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No method starts a Spark application or checks privileges.
 * </ol>
 *
 * <p>Threading: implementations are thread-safe, and block the statement's thread.
 */
package io.arrowraft.sql.spi;
