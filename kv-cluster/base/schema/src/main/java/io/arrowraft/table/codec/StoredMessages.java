package io.arrowraft.table.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.error.SchemaException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and writes the messages of the catalog. Failures are {@link SchemaException}s. */
public final class StoredMessages {
  /** Allows the deepest expression within the messages that enclose it. */
  private static final int DEPTH_MAX = ExpressionBinder.DEPTH_MAX + 16;

  private StoredMessages() {}

  /** Serializes a message so that equal messages have equal bytes. */
  public static byte[] encode(Message message) {
    byte[] bytes = new byte[message.getSerializedSize()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization();
    try {
      message.writeTo(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes;
  }

  /** Parses a message, and rejects it if it has fields that this release does not know. */
  public static <M extends Message> M decode(Parser<M> parser, byte[] bytes) {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    in.setRecursionLimit(DEPTH_MAX);
    try {
      M known = DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
      if (known.getSerializedSize() != bytes.length) {
        throw unknown("fields");
      }
      return known;
    } catch (InvalidProtocolBufferException malformed) {
      throw new SchemaException(
          "The record of " + bytes.length + " bytes is malformed.", malformed);
    }
  }

  /** Returns the constant of an enum that was stored by name. */
  public static <T extends Enum<T>> T named(T[] all, String name) {
    return Stream.of(all)
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> unknown("constant '" + name + "'"));
  }

  /** Returns the failure for a part of a record that a newer release may have written. */
  public static SchemaException unknown(String what) {
    return new SchemaException(
        "The record has unknown " + what + ". If a newer release wrote it, upgrade this client.");
  }

  /** Returns the value of a field if it is present. */
  public static <T> Optional<T> optional(boolean present, T value) {
    return present ? Optional.of(value) : Optional.empty();
  }
}
