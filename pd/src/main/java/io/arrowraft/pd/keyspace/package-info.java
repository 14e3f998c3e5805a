/**
 * Manages the keyspaces of API V2.
 *
 * <ol>
 *   <li>Keyspace 0, {@code DEFAULT}, always exists and cannot be changed.
 *   <li>Ids and names are never reused: a deleted keyspace remains as a tombstone.
 *   <li>The leader applies changes sequentially and stores them as settings.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.keyspace;
