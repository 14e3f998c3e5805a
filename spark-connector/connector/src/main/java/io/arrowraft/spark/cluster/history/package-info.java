/**
 * Reads the changes of rows and schemas between two timestamps, for change queries and streams.
 * {@code ClusterHistory} is the interface, and {@code StoredHistory} implements it with a client.
 *
 * <p>Threading: thread-safe. Calls block, with a timeout.
 */
package io.arrowraft.spark.cluster.history;
