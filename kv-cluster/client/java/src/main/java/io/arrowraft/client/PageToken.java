package io.arrowraft.client;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/**
 * The position of a paged scan. Its text is the Base64 form of a direction byte, the count and the
 * key.
 *
 * @param returned the number of items on the earlier pages
 */
record PageToken(boolean descending, long returned, Bytes key) {
  private static final byte ASCENDING = 1;
  private static final byte DESCENDING = 2;
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  /** Parses a token, which may come from an untrusted source, for a scan in a given direction. */
  static PageToken parse(String text, boolean descending) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException malformed) {
      throw invalid(text);
    }
    if (bytes.length <= HEADER_BYTES || bytes[0] != (descending ? DESCENDING : ASCENDING)) {
      throw invalid(text);
    }
    long returned = ByteBuffer.wrap(bytes).getLong(1);
    if (returned < 0) {
      throw invalid(text);
    }
    return new PageToken(
        descending, returned, Bytes.wrap(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length)));
  }

  String text() {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + key.length())
            .put(descending ? DESCENDING : ASCENDING)
            .putLong(returned)
            .put(key.unsafeArray());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static InvalidRequestException invalid(String text) {
    return new InvalidRequestException(
        ErrorCode.INVALID_ARGUMENT,
        "\"%s\" is not a page token of a scan in this direction. Pass the token of the previous page, or null for the first page."
            .formatted(text));
  }
}
