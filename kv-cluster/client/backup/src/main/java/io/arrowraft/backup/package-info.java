/**
 * Backs up a cluster to a directory or to S3 and restores it, using the client API. The format is
 * described in {@code integration/docs/operations/backup.md}.
 *
 * <ol>
 *   <li>All transactional data in a backup, including schemas and counters, is read at one
 *       timestamp, even if the backup is resumed.
 *   <li>A backup is listed only once all its contents are durable, and is never modified
 *       afterwards.
 *   <li>Each attempt of a task writes a file with a new name, and a manifest is created only if
 *       none exists. Concurrent or stale runs therefore cannot alter a completed backup.
 *   <li>A part is backed up incrementally only if the cluster's keys at the previous backup's
 *       timestamp still match the keys recorded in the backups.
 *   <li>A restore modifies nothing until it has verified every required file and checked that no
 *       table name or key conflicts with existing data.
 *   <li>Tables are restored under new ids, and are invisible until a single transaction writes all
 *       their schemas.
 *   <li>A restore run imports only at timestamps at which it owned the restore.
 *   <li>Up to its checkpoint, the log has every version of every visible part, or records a gap.
 *       Its service safe point advances only after the state with the new checkpoint is durable.
 * </ol>
 *
 * <p>Threading: backup and restore run on the caller's thread and block it. During an import, the
 * client's encoder threads read the files. In a store, tasks run on the pools of {@code
 * BackupTaskService}.
 */
package io.arrowraft.backup;
