package io.arrowraft.coprocessor.columnar.directory;

/**
 * The address of a chunk's stored keys, or of one of its stored columns.
 *
 * @param checksum CRC32C of the bytes; it also tells them from others that once had this id
 */
public record Part(long id, int bytes, int checksum) {}
