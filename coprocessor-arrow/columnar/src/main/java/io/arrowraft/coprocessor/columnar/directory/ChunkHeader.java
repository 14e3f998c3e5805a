package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.keys.KeyRange;

/**
 * The immutable metadata of a chunk.
 *
 * @param range the plain keys that the chunk covers, bounded at both ends; a key in this range that
 *     is not in the chunk did not exist at build time
 * @param rowBytes the size of the chunk's rows in the row format
 */
public record ChunkHeader(long tableId, KeyRange range, int rows, long rowBytes) {}
