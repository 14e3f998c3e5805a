/**
 * Transaction commands. A command is a value that reads a snapshot and returns the changes to
 * apply.
 *
 * <p>The protocol is TiKV's variant of Percolator: prewrite locks the keys, committing the primary
 * key commits the transaction, and a client that encounters a lock checks the primary for the
 * transaction's status. Invariants:
 *
 * <ol>
 *   <li>A command never writes. Its {@link io.arrowraft.storage.txn.CommandOutcome} lists
 *       modifications, which are applied atomically while the latches of its keys are held. A
 *       failed command has no modifications.
 *   <li>Commands are idempotent: repeating a successful command succeeds and changes nothing
 *       (correctness rules 30 and 31).
 *   <li>A transaction that was rolled back on its primary key can never prewrite that key again.
 *       The rollback record is protected (rule 33), or flagged on the commit record it overlaps
 *       (rule 34).
 *   <li>A lock never commits below its {@code min_commit_ts} (rule 32).
 *   <li>Failure details that a client needs are in a {@link io.arrowraft.storage.txn.TxnError}, not
 *       in a message string.
 * </ol>
 *
 * <p>Threading: commands, outcomes and errors are immutable. Evaluation runs on the caller's thread
 * and blocks only on engine reads.
 */
package io.arrowraft.storage.txn;
