/**
 * Distributed transactions with snapshot isolation: Percolator's two-phase commit, implemented with
 * TiKV's commands.
 *
 * <ol>
 *   <li>A transaction reads at its start timestamp and sees its own writes. Writes are buffered in
 *       the client until {@code commit}.
 *   <li>Committing the primary key decides the outcome. If that response is lost, the outcome is
 *       reported as unknown, never as a failure. A failure before that request was sent is never
 *       reported as unknown.
 *   <li>Secondary keys are committed in the background, and readers resolve any locks that remain.
 *       Closing the client waits for the background commits.
 *   <li>With one-phase or async commit, if enabled, the prewrites decide the outcome. If the stores
 *       cannot assign a commit timestamp, the whole transaction falls back to two-phase commit.
 *       After a lost prewrite response, the client checks the status of the primary key, which may
 *       also be inconclusive.
 *   <li>A commit timestamp is greater than the timestamps of all commits that were acknowledged
 *       before {@code commit} was called. When the stores choose the commit timestamp, the client
 *       therefore sends them a timestamp fetched after that call. For a transaction that a single
 *       call begins and commits, the start timestamp serves this purpose, provided that its body
 *       did not wait for another transaction.
 *   <li>A transaction may depend on state that expires, such as a schema. A {@code CommitFence}
 *       allows commit timestamps up to a limit, and is revalidated before a later timestamp is
 *       used.
 *   <li>Another transaction's locks are rolled back only after the status of its primary key
 *       confirms the rollback.
 *   <li>When two optimistic transactions conflict on a lock, the older one aborts and the newer one
 *       waits, so they cannot deadlock.
 *   <li>The calls on a pessimistic transaction take effect in call order, even if the caller does
 *       not wait for them. It acquires no locks after it has finished, and closing the client ends
 *       it.
 *   <li>A rejected call buffers none of its writes. A rollback to a savepoint restores the buffered
 *       writes exactly, but keeps all locks.
 *   <li>A lock timeout, NOWAIT or SKIP LOCKED applies only to locks of live transactions, and
 *       leaves the transaction usable.
 *   <li>An automatic retry reruns the whole body, including its reads, at a new start timestamp.
 *       Retries in one client that conflicted on the same key run sequentially.
 * </ol>
 *
 * <h2>Distributed transactions</h2>
 *
 * <p>In a {@code DistributedTransaction}, many processes write and one process commits: Spark's
 * tasks prewrite, and its driver commits. The writes are divided into numbered write sets, one per
 * task. A write set may be written several times, by a task that is retried or run speculatively,
 * and the attempts may write different data.
 *
 * <ol>
 *   <li>The primary key is a dedicated record of the transaction. The driver locks it first, so a
 *       reader that encounters any of the transaction's locks can push its minimum commit timestamp
 *       instead of waiting. The driver renews the lock whether or not any task is running. If the
 *       driver dies, the lock expires and the next transaction that encounters it rolls the
 *       transaction back.
 *   <li>Exactly one attempt per write set commits, in its entirety: the first to finish. Every
 *       other attempt is notified that the write set was taken over or is already complete.
 *   <li>A key is recorded in the write set's log before it is locked. An attempt that takes over a
 *       write set closes the log to earlier attempts and overwrites the keys they logged with
 *       lock-only mutations of a higher generation. Their locks therefore commit as no-ops, and
 *       their delayed requests are rejected, both before and after the commit.
 *   <li>A lock records the latest write of each task, so an undo never affects another task, and an
 *       insert over an undo is still checked ({@code 0008-rows-that-move-between-tasks.md}).
 *   <li>The transaction cannot commit until all write sets have finished, and a finished write set
 *       never changes.
 *   <li>The schemas of the tables that a write set writes to are validated after its locks are in
 *       place. A later schema change waits for these locks (correctness rule 52).
 *   <li>After the primary key is committed, the other locks are committed region by region, without
 *       a list of their keys. Any process may call {@code commit} again to continue this work.
 *       Readers and garbage collection resolve any remaining locks.
 * </ol>
 *
 * <p>Each key belongs to one part of one write set. If two writers insert the same key, one of them
 * gets a duplicate key error, even if they run in different processes. The same error applies to a
 * put of a key that another writer has put or deleted. If one write set deletes a key and another
 * stores a value under it, the commit writes that key ({@code DeferredKeyWrites}). For the
 * rationale, see decision records 0020 and 0021.
 *
 * <h2>Reading guide</h2>
 *
 * <p>Reading order: {@code OptimisticTransaction}, {@code BufferedReads}, {@code MutationBuffer},
 * {@code TwoPhaseCommit}, {@code PrewritePhase}, {@code PrimaryCommit}, {@code SecondPhase}, {@code
 * CommitOutcomeCheck}, {@code LockResolver}, {@code LockResolvingReader}; {@code
 * PessimisticTransaction}, {@code CallOrder}, {@code KeyLocks}, {@code LockWaiter}, {@code
 * StatementReader}; {@code DistributedTransaction}, {@code TaskWriteSet}, {@code WriteSetLog},
 * {@code DeferredKeyWrites}, {@code FlushedWrites}.
 *
 * <p>Threading: a transaction may be used by one thread at a time. Snapshots are thread-safe.
 * Futures complete on the client's event loop, so their callbacks must not block.
 */
package io.arrowraft.kv.txn;
