/**
 * Reclaims the key ranges of dropped tables and indexes, once garbage collection has passed the
 * drop.
 */
package io.arrowraft.catalog.reclaim;
