package io.arrowraft.coprocessor.columnar.chunk;

/** Bytes that are not the part of a chunk that they were taken for. */
public final class CorruptChunkException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CorruptChunkException(String finding) {
    super(finding + "; build the chunk again from the rows");
  }
}
