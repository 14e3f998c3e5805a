/**
 * The stored procedures of a catalog's {@code system} namespace, which are invoked with {@code
 * CALL}. {@code SystemProcedures} looks them up by name; {@code IndexProcedure} manages indexes,
 * {@code StatisticsProcedure} manages statistics and {@code RestoreTableProcedure} restores a
 * table.
 *
 * <p>Invariant: a procedure's result describes the table as it is after the call.
 *
 * <p>Threading: a procedure runs on the thread of its statement.
 */
package io.arrowraft.spark.catalog.procedure;
