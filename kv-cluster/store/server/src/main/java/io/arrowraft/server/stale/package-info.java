/**
 * Closed timestamps, at which any replica serves stale reads without contacting its leader
 * (correctness rule 77, decision record 0073).
 *
 * <ol>
 *   <li>A store fetches a timestamp from the placement driver, and sends it to the stores of all
 *       its regions' voters ({@code ClosedTimestamps}).
 *   <li>Each of them acts as if it had served a read of all keys at that timestamp. Its leaders
 *       return their commit index, and its other replicas their term ({@code TimestampCloser}).
 *   <li>A leader counts if it has a lease, or if all other voters have its term. In both cases, any
 *       later leader is elected after the timestamp was issued, and commits after it (rule 36).
 *   <li>A replica that has applied the index has the commit or the lock of every transaction that
 *       commits at or below the timestamp. This holds only for the same range of keys.
 * </ol>
 *
 * <p>No step sends a Raft message, so regions keep hibernating.
 *
 * <p>Threading: both classes are confined to one event loop.
 */
package io.arrowraft.server.stale;
