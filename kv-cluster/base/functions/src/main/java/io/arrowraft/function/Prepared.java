package io.arrowraft.function;

/**
 * A parameter of a {@link Scalar} method that is parsed or compiled from its argument, such as a
 * date pattern. It is created for the first row, and again only when the argument changes.
 *
 * <p>The type has a public static method {@code of}, which takes a {@link Text} or a {@code
 * byte[]}, optionally after a {@link CallContext}. An {@link EvaluationException} of that method is
 * the error of the row. One thread at a time uses an instance, so it may contain a cache.
 */
public interface Prepared {
  /** Returns the heap bytes of this value, if they can exceed a small multiple of its source. */
  default long retainedBytes() {
    return 0;
  }
}
