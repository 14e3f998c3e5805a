/**
 * Copies tables from one snapshot of the source into staging tables, through the bulk import.
 *
 * <p>Invariant: nothing here changes a record of the replication or makes a table visible. The
 * caller decides whether a copy is still valid.
 *
 * <p>Threading: a round runs on threads of its own, and is polled by one other thread.
 */
package io.arrowraft.sql.replicate.copy;
