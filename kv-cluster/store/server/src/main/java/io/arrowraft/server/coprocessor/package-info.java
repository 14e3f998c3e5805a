/**
 * Executes coprocessor plans on the store, each over one region at one timestamp.
 *
 * <p>The wire protocol for requests of type {@link
 * io.arrowraft.coprocessor.plan.PlanRequest#REQUEST_TYPE} is as follows:
 *
 * <ul>
 *   <li>{@code Request.data} is an encoded plan request, {@code ranges} are unencoded keys within
 *       the region, {@code start_ts} is the read timestamp, and {@code paging_size} limits the
 *       number of rows scanned.
 *   <li>{@code CoprocessorStream} returns any number of responses. A response with {@code data}
 *       contains exactly one Arrow IPC record batch message. The schema is omitted because it is
 *       derived from the plan.
 *   <li>A response with {@code range} confirms the preceding batches: they are the complete result
 *       for the part of the requested ranges within {@code range}, and the scan can be resumed from
 *       {@code range.end}. If the stream fails, the client must discard unconfirmed batches. Plans
 *       that return rows in ascending order send a confirmation after every few megabytes scanned
 *       or sent. All other plans send one at the end; aggregations and top-n also send one when low
 *       memory forces them to flush partial results.
 *   <li>A plan that was not rejected ends with a response that has no {@code data} but has {@code
 *       range} and {@code exec_details_v2.scan_detail_v2}. There, {@code processed_versions} is the
 *       number of rows scanned and {@code total_versions} is the number of versions examined.
 *   <li>A blocking lock stops the plan. The results before the lock are confirmed as above,
 *       followed by a response with {@code locked}. The client resolves the lock and requests the
 *       remaining range; partial aggregates can be combined. A descending plan that encounters a
 *       lock confirms nothing.
 *   <li>A rejection is a single response with {@code region_error} or {@code other_error}. An error
 *       that cannot be expressed in a response closes the stream with a status. If evaluation fails
 *       for a row, {@code plan_error} holds the number of the {@link
 *       io.arrowraft.function.EvaluationError}; the message is not meant to be parsed. For a
 *       cancelled query, it is {@code PlanRequest.QUERY_CANCELLED}.
 *   <li>A plan may omit the rows of a join's build side if an earlier request has sent them to the
 *       same store. If the store no longer has them, {@code plan_error} is {@code
 *       PlanRequest.BUILD_SIDE_MISSING}, and the client repeats the request with the rows.
 *   <li>The unary {@code Coprocessor} RPC returns the same content merged into one response, with
 *       the batches concatenated in {@code data}.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Batches are produced only as fast as the receiver accepts them. A stalled receiver holds a
 *       snapshot and its memory, but no thread.
 *   <li>An execution terminates exactly once, and always releases its snapshot, scanner and memory.
 *       Memory for a batch that the receiver has not read stays reserved until the call ends.
 *   <li>All plan memory is reserved from the store's {@link
 *       io.arrowraft.server.flow.StoreMemoryPool}. When that runs low, an aggregation or top-n
 *       flushes its partial result and continues with empty state. If essential memory cannot be
 *       reserved, the plan is rejected with "server is busy".
 *   <li>A plan that exceeds the per-plan memory limit fails with {@code other_error}, which clients
 *       do not retry. Cancellation and deadlines interrupt a plan even inside a kernel.
 *   <li>Rows pass from the engine's buffers to the plan without a per-row copy.
 * </ol>
 *
 * <p>Threading: {@code CoprocessorEndpoint} is thread-safe. A plan runs on one worker at a time.
 */
package io.arrowraft.server.coprocessor;
