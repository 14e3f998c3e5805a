package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.keys.KeyRange;

/**
 * What never changes of a chunk.
 *
 * @param range plain keys, bounded at both ends; it answers for the absent ones, too
 * @param rowBytes what its rows take in the row format
 */
public record ChunkHeader(long tableId, KeyRange range, int rows, long rowBytes) {}
