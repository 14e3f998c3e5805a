/**
 * The raw key-value API: one version per key, no transactions, and a dedicated column family.
 *
 * <ol>
 *   <li>This package accesses only {@link io.arrowraft.storage.engine.ColumnFamily#isRaw raw column
 *       families}, so raw and transactional data never mix.
 *   <li>Every stored value includes its expiry time. Reads and compare-and-swap treat an expired
 *       value as absent.
 *   <li>Empty keys and empty values are valid.
 *   <li>A scan returns fewer pairs than its limit only if it has exhausted the range within the
 *       region.
 *   <li>Blind writes are ordered only by the Raft log. On request, they are also serialized with
 *       compare-and-swap operations on the same key.
 * </ol>
 *
 * <p>Threading: the classes are values or functions of a snapshot, and may be used from any thread.
 */
package io.arrowraft.server.raw;
