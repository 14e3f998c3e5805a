/**
 * Runs {@code ANALYZE TABLE}, the procedures of the namespace {@code system}, and the statements
 * about partitions. Only the latter and {@code CALL system.warm} need a Spark session.
 *
 * <p>Every object belongs to one statement.
 */
package io.arrowraft.sql.command.ddl.maintenance;
