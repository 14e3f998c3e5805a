/**
 * {@code LOAD DATA LOCAL INFILE}. {@code LoadData} turns the records that a {@code RecordReader}
 * finds in the client's file into {@code INSERT} statements, which run as one statement.
 *
 * <ol>
 *   <li>The server requests only the file that the client's statement names, and never opens one.
 *   <li>The statement is not retried, because the file can be read only once.
 * </ol>
 *
 * <p>Threading: all objects belong to one statement.
 */
package io.arrowraft.sql.command.load;
