package io.arrowraft.catalog.record;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.codec.StoredMessages;
import io.arrowraft.table.error.CorruptRowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;

/** Converts the values of catalog keys to and from their messages. */
public final class CatalogRecords {
  /** Precedes each message, because a stored value must not be empty. */
  private static final byte FORMAT = 'P';

  private CatalogRecords() {}

  public static Bytes encode(Message message) {
    byte[] fields = StoredMessages.encode(message);
    return Bytes.wrap(ByteBuffer.allocate(1 + fields.length).put(FORMAT).put(fields).array());
  }

  /**
   * Decodes a record, or fails with {@link ErrorCode#CORRUPT_DATA}.
   *
   * @param what names the record in the error, as in "view shop.sales"
   */
  public static <M extends Message, T> T decode(
      String what, Bytes stored, Parser<M> parser, Function<M, T> convert) {
    try {
      if (stored.isEmpty() || stored.at(0) != FORMAT) {
        throw StoredMessages.unknown("format");
      }
      return convert.apply(
          StoredMessages.decode(
              parser, Arrays.copyOfRange(stored.unsafeArray(), 1, stored.length())));
    } catch (CorruptRowException | IllegalArgumentException invalid) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "The record of " + what + " is corrupt: " + invalid.getMessage(),
          invalid);
    }
  }
}
