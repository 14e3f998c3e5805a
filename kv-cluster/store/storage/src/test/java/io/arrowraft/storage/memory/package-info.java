/**
 * An in-memory engine for the simulator and tests. Each column family is a persistent sorted tree,
 * so a snapshot is just a reference. A simulated crash loses unsynced writes.
 *
 * <ol>
 *   <li>A published tree is immutable. A write creates a new tree that shares structure with the
 *       old one.
 *   <li>{@code crash(random)} preserves exactly the durable state plus a random prefix of the later
 *       batches. Two instances crash independently.
 *   <li>The engine is deterministic: results do not depend on clocks, object identity or hash
 *       order.
 * </ol>
 *
 * <p>Threading: a lock serialises writes. Readers load one volatile reference and take no lock.
 */
package io.arrowraft.storage.memory;
