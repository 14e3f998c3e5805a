/**
 * The slow request log, which shows the time that each slow request spent in each stage. The entry
 * point is {@code SlowLog}.
 *
 * <ol>
 *   <li>Keys and values are never logged. The entries in memory have one key each.
 *   <li>Every slow request is counted, but only a few per second are logged.
 * </ol>
 *
 * <p>Threading: all classes are thread-safe.
 */
package io.arrowraft.server.slowlog;
