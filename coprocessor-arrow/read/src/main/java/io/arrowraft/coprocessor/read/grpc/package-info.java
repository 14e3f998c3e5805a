/**
 * Decodes coprocessor responses from gRPC buffers into Arrow buffers.
 *
 * <ol>
 *   <li>A response's data is copied once, from its transport fragments into one Arrow buffer. The
 *       rest of a response is small.
 *   <li>The receiver of a frame owns its buffer. If decoding fails, the codec frees the buffer.
 * </ol>
 *
 * <p>Threading: decoding runs on gRPC's I/O threads. The codec's only state is its allocator.
 */
package io.arrowraft.coprocessor.read.grpc;
