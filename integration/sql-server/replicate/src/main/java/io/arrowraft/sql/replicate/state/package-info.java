/**
 * The records of a replication in the cluster, and the catalog entries that follow from them.
 *
 * <ol>
 *   <li>Every transaction of a replication checks the owner in its record, and writes that record.
 *       After another process has become the owner, the previous one can commit nothing.
 *   <li>A table has a name in the catalog exactly if it is {@code LIVE}, and its rows are then
 *       those of the source at the record's position.
 *   <li>Before a schema changes, its table is closed, so that no client caches it. The new schema
 *       and the position then commit together.
 *   <li>A table with a cascading foreign key has rows only while its parent is in the same phase.
 * </ol>
 *
 * <p>Threading: a {@code ReplicaCatalog} belongs to one thread. The records are immutable.
 */
package io.arrowraft.sql.replicate.state;
