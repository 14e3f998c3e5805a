/**
 * Multi-version concurrency control (MVCC) in TiKV's byte formats: keys, lock and write records,
 * and reads at a timestamp.
 *
 * <p>User keys are stored in memcomparable encoding ({@link io.arrowraft.storage.mvcc.MvccKeys}).
 * Column family LOCK holds {@code encoded -> Lock}, WRITE holds {@code encoded + ~commitTs ->
 * Write}, and DEFAULT holds {@code encoded + ~startTs -> value} for values too long to inline in
 * the write record. Invariants:
 *
 * <ol>
 *   <li>A timestamp is an unsigned 64-bit number: physical milliseconds shifted left by 18 bits,
 *       plus a logical counter. The versions of a key are stored newest first.
 *   <li>The version visible at {@code ts} is the newest PUT or DELETE at or below {@code ts}. LOCK
 *       and ROLLBACK records are skipped.
 *   <li>Under snapshot isolation, a lock that may commit at or below the read timestamp blocks
 *       reads of its key, unless the reader has established that the lock does not affect the read.
 *   <li>Every record re-encodes to the bytes it was decoded from, including unknown fields. The
 *       exception is the optional "last change" hint, which readers may ignore and writers omit.
 *   <li>An undecodable record or a missing long value is corruption. It raises an exception and is
 *       never treated as an absent key.
 * </ol>
 *
 * <p>Threading: readers and scanners must be used by one thread at a time; everything else is
 * immutable. All I/O goes through the engine interface.
 */
package io.arrowraft.storage.mvcc;
