/**
 * Key-value and SQL benchmarks, including a comparison of raw puts and gets with other systems.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Systems under test run sequentially, each in a fresh JVM with the same options and the same
 *       closed-loop load.
 *   <li>Every system acknowledges a write only after it is synced.
 *   <li>A value that was not measured is shown as missing, never as a number.
 * </ol>
 *
 * <p>{@link io.arrowraft.bench.Benchmarks} lists the benchmarks. For raw puts and gets, {@link
 * io.arrowraft.bench.RawKvBench} starts the processes and prints the table, and {@link
 * io.arrowraft.bench.Measurement} runs in each process. Only the load generator's threads access a
 * target.
 */
package io.arrowraft.bench;
