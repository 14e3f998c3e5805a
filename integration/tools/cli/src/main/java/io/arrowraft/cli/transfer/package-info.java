/**
 * The commands {@code arrowraft import} and {@code arrowraft export}, which copy rows between a
 * file and an SQL server through Flight SQL.
 *
 * <p>Read {@code ImportCommand} and {@code ExportCommand}, then {@code FileFormat}, which creates a
 * {@code RowFileReader} or {@code RowFileWriter}. Rows are Catalyst's, so that Spark's parsers and
 * writers apply; no Spark session is started.
 *
 * <ol>
 *   <li>An import is one ingestion call. It completes the call only after the last row, so the
 *       server commits nothing if the client fails.
 *   <li>An export is written under a temporary name, and renamed when it is complete.
 * </ol>
 *
 * <p>Everything runs on the main thread.
 */
package io.arrowraft.cli.transfer;
