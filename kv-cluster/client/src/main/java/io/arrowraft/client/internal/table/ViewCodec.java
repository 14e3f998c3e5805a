package io.arrowraft.client.internal.table;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Serializes a view as a version byte followed by lists of strings, one list for each field. Lists
 * and strings start with a four-byte length, and strings are in UTF-8.
 */
public final class ViewCodec {
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;

  private ViewCodec() {}

  static Bytes encode(TableName name, ViewDefinition view) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      write(out, List.of(view.query()));
      write(out, List.of(view.columns()));
      write(out, view.queryColumns());
      write(out, view.schemaMode().stream().toList());
      write(out, view.catalog().stream().toList());
      write(out, view.namespace());
      write(out, flatten(view.settings()));
      write(out, flatten(view.properties()));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    if (bytes.size() > BYTES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The definition of view %s has %d bytes, but the limit is %d. Split it into several views."
              .formatted(name, bytes.size(), BYTES_MAX));
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static List<String> flatten(Map<String, String> map) {
    return map.entrySet().stream()
        .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
        .toList();
  }

  private static void write(DataOutputStream out, List<String> strings) throws IOException {
    out.writeInt(strings.size());
    for (String each : strings) {
      byte[] encoded = each.getBytes(StandardCharsets.UTF_8);
      out.writeInt(encoded.length);
      out.write(encoded);
    }
  }

  public static ViewDefinition decode(TableName name, Bytes stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.unsafeArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new IOException("unsupported format version " + version);
      }
      return new ViewDefinition(
          String.join("", read(in)),
          String.join("", read(in)),
          read(in),
          read(in).stream().findFirst(),
          read(in).stream().findFirst(),
          read(in),
          readMap(in),
          readMap(in));
    } catch (IOException corruption) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "The stored definition of view " + name + " is corrupt: " + corruption,
          corruption);
    }
  }

  private static Map<String, String> readMap(DataInputStream in) throws IOException {
    List<String> strings = read(in);
    Map<String, String> map = new TreeMap<>();
    for (int i = 0; i + 1 < strings.size(); i += 2) {
      map.put(strings.get(i), strings.get(i + 1));
    }
    return map;
  }

  private static List<String> read(DataInputStream in) throws IOException {
    List<String> strings = new ArrayList<>();
    for (int left = length(in); left > 0; left--) {
      strings.add(new String(in.readNBytes(length(in)), StandardCharsets.UTF_8));
    }
    return strings;
  }

  private static int length(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("invalid length " + length);
    }
    return length;
  }
}
