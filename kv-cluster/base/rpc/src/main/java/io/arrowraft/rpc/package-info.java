/**
 * Converts generated gRPC method descriptors to the methods of the transport-independent RPC
 * interface. Uses no threads and no I/O.
 */
package io.arrowraft.rpc;
