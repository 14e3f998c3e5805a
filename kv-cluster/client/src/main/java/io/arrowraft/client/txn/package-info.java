/**
 * Distributed transactions with snapshot isolation: Percolator's two phases on TiKV's commands.
 *
 * <ol>
 *   <li>A transaction reads at its start timestamp and sees its own writes; nothing leaves the
 *       client before {@code commit}.
 *   <li>The commit of the primary key decides. Its lost answer is reported as unknown, never as
 *       failure; a failure before it was sent is never reported as unknown.
 *   <li>Secondary keys are committed in the background; what is left undone, readers finish by lock
 *       resolution. Closing the client waits for it.
 *   <li>With the early kinds of commit that the options may ask for, prewrites decide: what the
 *       stores cannot time falls back to two phases as a whole, and after a lost answer to a
 *       prewrite the primary key is asked, which may not be able to tell either.
 *   <li>The timestamp of a commit is above those of all commits that were acknowledged before it
 *       was called for. Stores that time commits are therefore told a timestamp fetched after that.
 *       Of a transaction that one call begins and commits, the start timestamp is such a one, if
 *       its body has waited for nobody.
 *   <li>What a transaction was built on may have an end: a {@code CommitFence} permits commit
 *       timestamps up to a bound, and is asked again before a later one is used.
 *   <li>Locks of others are rolled back only after the status of their primary said so.
 *   <li>Of two optimistic transactions that meet, the one that began earlier gives way to a lock
 *       and the other one waits for it: nobody waits in a circle.
 *   <li>Calls of a pessimistic transaction take effect in their order, whether anybody waits for
 *       them or not; after its end it gets no more locks, and closing the client ends it.
 *   <li>An automatic retry runs the whole body again at a new start timestamp: it reads again.
 *       Those of this client that have lost the same key run one after the other.
 * </ol>
 *
 * <h2>Distributed transactions</h2>
 *
 * <p>The writes of a {@code DistributedTransaction} come from many processes, and one commits them:
 * Spark's tasks prewrite, its driver commits. They are divided into numbered shares. A share may be
 * written several times, by a task that is retried or runs twice, and its attempts may differ.
 *
 * <ol>
 *   <li>The primary key is a record of the transaction's own. It is locked first, by the driver, so
 *       a reader that meets any lock can push the transaction past itself and need not wait. The
 *       driver renews it, whether or not a task runs; once the driver is dead it expires, and the
 *       transaction is rolled back by whoever meets it.
 *   <li>Of the attempts at a share exactly one commits, whole: the first that finishes. Every other
 *       one is told that it was taken over, or that the share is done.
 *   <li>A key is announced in the share's log before it is locked. The attempt that takes a share
 *       over ends the log for those before it, and writes over the keys that they have announced: a
 *       lock without a change, in a greater generation. So what they have locked commits as
 *       nothing, and what still arrives of them finds its keys taken, before the commit as after
 *       it.
 *   <li>A lock records the latest write of each task, so an undo never affects another task, and an
 *       insert over an undo is still checked ({@code 0008-rows-that-move-between-tasks.md}).
 *   <li>Nothing commits while a share has not finished, and no share changes once it has.
 *   <li>The tables that a share writes to are looked at after its locks are in place: whoever
 *       changes their definition later waits for these locks (correctness rule 52).
 *   <li>After the primary key has been committed, the other locks are committed region by region,
 *       without a list of their keys. {@code commit} may be called again, by any process, and goes
 *       on with that; readers and garbage collection end what is left.
 * </ol>
 *
 * <p>A key belongs to one part of one share. Of two that insert the same key one is told that it
 * exists, whichever process it is in, and so is one that puts a key which another one has put or
 * deleted. A key that one share deletes and another one stores something under is written by the
 * commit ({@code TakenKeys}). The reasons are in {@code docs/decisions/}: {@code
 * 0004-distributed-transactions.md}, {@code 0005-keys-that-change-hands.md}.
 *
 * <h2>Reading it</h2>
 *
 * <p>Reading order: {@code Transaction}, {@code BufferedReads}, {@code MutationBuffer}, {@code
 * TwoPhaseCommit}, {@code PrewritePhase}, {@code PrimaryCommit}, {@code SecondPhase}, {@code
 * OwnOutcome}, {@code LockResolver}, {@code SnapshotReads}; {@code PessimisticTransaction}, {@code
 * CallOrder}, {@code KeyLocks}; {@code DistributedTransaction}, {@code DistributedShare}, {@code
 * ShareLog}, {@code TakenKeys}, {@code FlushedWrites}.
 *
 * <p>Threading: a transaction belongs to one thread at a time; snapshots are safe for use by any
 * thread. Futures complete on the client's loop, where nothing may wait.
 */
package io.arrowraft.client.txn;
