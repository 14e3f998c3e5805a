/**
 * Lock waiting and deadlock detection. A request of a pessimistic transaction that encounters
 * another transaction's lock waits here until the lock is released. Transactions that wait for each
 * other are detected as a deadlock.
 *
 * <ol>
 *   <li>A waiter holds no latch, thread or snapshot. When it is woken, its request is re-evaluated
 *       from the start.
 *   <li>Among the waiters for a key, the oldest transaction is woken first. The next is woken when
 *       the previous one finishes without acquiring the lock, or releases it.
 *   <li>No wake-up is lost. Each release increments a counter before waiters are notified, and a
 *       waiter compares its key's counter with the value from before its request was evaluated.
 *   <li>Every wait terminates: by a wake-up, its deadline, a deadlock, or the loss of region
 *       leadership. The number of waiters is limited.
 *   <li>One store in the cluster, the leader of the region that contains the empty key, receives
 *       all waits and detects cycles among them. It keeps only soft state that is reported again. A
 *       wait lasts no longer than its deadline even if the detector is lost, so a lost message
 *       causes a delay but never a lost response.
 * </ol>
 *
 * <p>Suggested reading order: {@code WaitForGraph}, {@code LockQueues}, {@code
 * DeadlockDetectorService}, {@code ClusterDeadlockDetector}, {@code LockHistory}. Threading: each
 * class documents the event loop that owns it.
 */
package io.arrowraft.server.lockwait;
