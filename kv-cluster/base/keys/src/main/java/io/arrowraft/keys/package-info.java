/**
 * Basic types of the ordered key space, shared by clients, stores and placement drivers: byte
 * strings, key ranges, timestamps, and the encoding that allows a version to be appended to a key.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Keys are always compared as unsigned bytes.
 *   <li>The end of a range is exclusive. An empty end means that the range is unbounded.
 *   <li>{@link io.arrowraft.keys.Memcomparable} preserves order, and no encoding is a prefix of
 *       another.
 *   <li>All types are immutable. Only {@code unsafeArray} exposes a backing array, for read-only
 *       use on hot paths.
 * </ol>
 */
package io.arrowraft.keys;
