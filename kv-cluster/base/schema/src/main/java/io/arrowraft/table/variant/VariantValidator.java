package io.arrowraft.table.variant;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Checks all bytes of a variant, so that no reader fails on a value after it has been stored. */
public final class VariantValidator {
  private final VariantReader reader;
  private final String[] names;

  private VariantValidator(VariantReader reader) {
    this.reader = reader;
    this.names = new String[reader.names()];
  }

  /** Throws {@link VariantException} unless the bytes are a variant that Spark can read. */
  public static void validate(byte[] metadata, byte[] value) {
    VariantReader reader = VariantReader.of(metadata, value);
    reader.checkDictionary();
    new VariantValidator(reader).check(0, 1);
  }

  private void check(int at, int depth) {
    switch (reader.kind(at)) {
      case OBJECT -> {
        checkNames(at);
        checkChildren(at, depth);
      }
      case ARRAY -> checkChildren(at, depth);
      case DECIMAL -> reader.getDecimal(at);
      case STRING -> utf8(reader.getBytes(at));
      default -> reader.end(at);
    }
  }

  private void checkChildren(int at, int depth) {
    int count = reader.checkedCount(at, depth);
    for (int i = 0; i < count; i++) {
      check(reader.child(at, i), depth + 1);
    }
  }

  private void checkNames(int at) {
    int count = reader.count(at);
    String previous = null;
    for (int i = 0; i < count; i++) {
      int id = reader.nameId(at, i);
      if (names[id] == null) {
        names[id] = utf8(reader.nameBytes(id));
      }
      int order = previous == null ? -1 : previous.compareTo(names[id]);
      if (order == 0 || (order > 0 && count >= VariantReader.SORTED_FIELDS_MIN)) {
        throw VariantReader.malformed("its field '" + names[id] + "' is repeated or out of order");
      }
      previous = names[id];
    }
  }

  private static String utf8(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf('\uFFFD') >= 0) {
      try {
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      } catch (CharacterCodingException e) {
        throw VariantReader.malformed("it has a string that is not valid UTF-8");
      }
    }
    return text;
  }
}
