/**
 * Implements {@link io.arrowraft.raft.log.LogStore} by storing all Raft logs of a node in one
 * engine.
 *
 * <ol>
 *   <li>Queued writes of all groups are combined into one atomic batch with one sync (group
 *       commit). Batches are written in submission order.
 *   <li>A write is reported durable only after its batch is synced. The sync is skipped if no write
 *       in the batch requires it.
 *   <li>Each record has a format version and a checksum that also covers its key, so a corrupt or
 *       misplaced record is detected and never read as a vote or an entry.
 *   <li>The {@code lastIndex} of a group's state alone defines the end of its log. Entries stored
 *       above it are stale.
 *   <li>An unreadable record identifies its group and affects only that replica. A failed write
 *       stops the node, and nothing is written after it.
 * </ol>
 *
 * <p>Keys are in column family {@code raft}: {@code 01 groupId 00} holds the state and {@code 01
 * groupId 01 index} an entry. Numbers are big-endian, so a group's records are contiguous and its
 * entries are in order.
 *
 * <p>Threading: any thread may submit and read. Writes run on a dedicated event loop, the only loop
 * that blocks on disk I/O.
 */
package io.arrowraft.storage.raftlog;
