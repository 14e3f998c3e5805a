/**
 * Access paths: whether a scan reads the table, an index that covers it, or an index and then rows,
 * and the estimates by which that is chosen.
 *
 * <ol>
 *   <li>Every path evaluates all of the scan's plan, so the choice changes no answer.
 *   <li>An index is read only if it is public in the definition of the read timestamp.
 *   <li>A scan for a few values of a unique key is estimated without asking the cluster.
 * </ol>
 *
 * <p>Threading: paths are values; estimates are safe for use by any thread.
 */
package io.arrowraft.spark.access;
