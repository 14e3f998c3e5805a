/**
 * The timestamp oracle, which allocates strictly increasing timestamps for the whole cluster.
 *
 * <p>A timestamp is physical milliseconds {@code << 18 |} logical. The design is Percolator's
 * oracle as implemented in PD. The physical part follows the clock in ticks of 50 ms, and the
 * logical part counts within a tick. An upper limit for the physical part is persisted a few
 * seconds in advance, so allocating a timestamp requires no write.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every timestamp is greater than all timestamps allocated before it, by this leader or an
 *       earlier one.
 *   <li>The physical part is always below the durable limit. A new leader starts at or above the
 *       previous limit, and only after persisting a higher one.
 *   <li>If the clock steps back, timestamps neither decrease nor stall: the physical part advances
 *       at half speed until the clock catches up. Timeouts based on timestamps, such as lock
 *       expiry, take at most twice as long.
 *   <li>When the logical part is exhausted, the physical part advances by one millisecond if it
 *       stays below the limit. Otherwise callers wait.
 *   <li>Allocation moves the physical part at most one tick ahead of where ticks alone would have
 *       moved it. Requests for more than 1,024 timestamps may use only half of that and wait in a
 *       separate queue, so they cannot delay smaller requests.
 *   <li>Every period in which the physical part is ahead of the clock is recorded ({@code
 *       ClockLeads}), so that clients do not convert a time in it to a timestamp.
 *   <li>No timestamps are allocated after the leader's lease has expired.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.tso;
