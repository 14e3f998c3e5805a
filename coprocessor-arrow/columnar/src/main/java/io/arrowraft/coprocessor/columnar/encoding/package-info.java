/**
 * Column value encodings. Each is written to a {@code ByteSink} in little-endian order, and any
 * number of threads can then read the bytes in place.
 */
package io.arrowraft.coprocessor.columnar.encoding;
