/**
 * Turns row events into the writes of one transaction.
 *
 * <ol>
 *   <li>Rows are stored as the source has them. No default, expression or check is evaluated, so
 *       these writes do not pass through the catalog's write path. They need no schema lease,
 *       because the replication is the only writer of its tables and of their schemas.
 *   <li>The cascades of foreign keys are repeated, because InnoDB does not log them.
 *   <li>A missing row or a duplicate key is a problem of its table, and is never ignored.
 *   <li>Memory use does not depend on the size of a transaction.
 * </ol>
 *
 * <p>Threading: all objects belong to one thread, which they block.
 */
package io.arrowraft.sql.replicate.apply;
