/**
 * An etcd-compatible key-value store with leases, kept in the placement driver's replicated state.
 * TiKV clients read the safe point from it, and other applications use it for configuration,
 * elections and locks.
 *
 * <p>{@link io.arrowraft.pd.etcd.EtcdState} is a pure state machine. Every change has a revision,
 * shared by all changes of a transaction, and every version stays readable until it is compacted.
 * For example:
 *
 * <pre>
 * put a=1                        revision 2
 * txn: put a=2, delete b         revision 3, for both
 * get a at 2                     1
 * watch a from 2                 put a=1, put a=2
 * compact 3; get a at 2          required revision has been compacted
 * </pre>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Applying a command is deterministic. The proposer is responsible for limits, time and
 *       random ids.
 *   <li>A transaction is executed or rejected atomically. Its comparisons see the state before the
 *       transaction, and its reads see its own writes.
 *   <li>After compaction to a revision, reads at that revision and changes from that revision on
 *       are complete.
 *   <li>The stored records produce the same state regardless of the order in which they are loaded.
 *   <li>The safe point key exposes the placement driver's own safe point. It always exists, has no
 *       history and is read-only. Puts to it are ignored, because only the effective safe point
 *       determines which old versions are protected from garbage collection.
 * </ol>
 *
 * <p>Threading: classes are either immutable values or state owned by the placement driver's event
 * loop.
 */
package io.arrowraft.pd.etcd;
