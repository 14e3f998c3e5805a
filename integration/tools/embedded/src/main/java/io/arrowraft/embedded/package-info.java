/**
 * Runs a complete cluster in one process, for tests and for applications that need a database
 * without separate administration. The placement driver and the stores each have their own RocksDB
 * directory and port, and communicate over gRPC.
 *
 * <ol>
 *   <li>Nodes are assembled in the same way as in separate processes, but share the memory of one
 *       JVM.
 *   <li>After a fatal fault in any node, every call to {@link
 *       io.arrowraft.embedded.EmbeddedCluster#check} fails.
 * </ol>
 */
package io.arrowraft.embedded;
