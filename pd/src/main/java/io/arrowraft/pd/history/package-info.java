/**
 * The event log and the dashboard's load samples, which are part of the replicated state and so
 * survive a change of the leader. Confined to the event loop.
 *
 * <ol>
 *   <li>Each kind of record has its own limit, so that frequent moves never displace an election.
 *   <li>At most one log entry per second is proposed, and one per ten seconds without events.
 *   <li>No request waits for a record. A leader that fails loses those that it has not proposed.
 * </ol>
 */
package io.arrowraft.pd.history;
