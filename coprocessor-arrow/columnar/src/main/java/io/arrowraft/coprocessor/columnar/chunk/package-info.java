/**
 * The immutable parts of a chunk, keys and columns, each one array with a version and a checksum;
 * and their reader. A column yields exactly what the engine's row decoder yielded when it was
 * built, defaults included. Builders and readers belong to one thread at a time.
 */
package io.arrowraft.coprocessor.columnar.chunk;
