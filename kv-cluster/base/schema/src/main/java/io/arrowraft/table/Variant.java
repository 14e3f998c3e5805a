package io.arrowraft.table;

import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantException;
import io.arrowraft.table.variant.VariantParser;
import io.arrowraft.table.variant.VariantPath;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import io.arrowraft.table.variant.VariantValidator;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The value of a VARIANT: a JSON-like document in Spark's binary encoding. Immutable.
 *
 * <pre>{@code
 * Variant event = Variant.parseJson("{\"user\": {\"name\": \"Ada\"}, \"tags\": [1, 2]}");
 * event.get("$.user.name", String.class);      // Optional[Ada]
 * event.get("$.tags").map(Variant::toJson);    // Optional[[1,2]]
 * }</pre>
 */
public final class Variant {
  /** The variant null, which JSON writes as {@code null}. It differs from SQL's NULL. */
  public static final Variant NULL = new Variant(new byte[] {1, 0, 0}, new byte[] {0});

  private final byte[] metadata;
  private final byte[] value;

  /** Takes ownership of the arrays, which must be valid. */
  private Variant(byte[] metadata, byte[] value) {
    this.metadata = metadata;
    this.value = value;
  }

  /**
   * Returns a variant with copies of the given bytes.
   *
   * @throws ValueException if the bytes are not a valid variant
   */
  public static Variant of(byte[] metadata, byte[] value) {
    return checked(() -> validated(metadata.clone(), value.clone()));
  }

  /** Internal: takes ownership of the bytes of a valid variant, without checking them. */
  public static Variant wrap(byte[] metadata, byte[] value) {
    return new Variant(metadata, value);
  }

  /** Takes ownership of the bytes of a stored variant. */
  static Variant stored(byte[] metadata, byte[] value) {
    try {
      return validated(metadata, value);
    } catch (VariantException e) {
      throw new CorruptRowException(e.getMessage());
    }
  }

  private static Variant validated(byte[] metadata, byte[] value) {
    VariantValidator.validate(metadata, value);
    return new Variant(metadata, value);
  }

  /**
   * Parses JSON as Spark's {@code parse_json} does. A number stays exact unless it has an exponent
   * or more than 38 digits, in which case it becomes a double.
   *
   * @throws ValueException if the text is not JSON, an object has the same name twice, or there are
   *     more than 1,000 levels of objects and arrays
   */
  public static Variant parseJson(String json) {
    return checked(() -> VariantParser.parse(json, Variant::new));
  }

  private static <T> T checked(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (VariantException e) {
      throw new ValueException(e.getMessage(), e);
    }
  }

  /** Returns compact JSON, with the fields of objects sorted by name and timestamps in UTC. */
  public String toJson() {
    return VariantPrinter.json(
        reader(), 0, ZoneOffset.UTC, FloatingDigits.RUNTIME, Integer.MAX_VALUE);
  }

  /**
   * Returns the value at a path, or empty if there is none. A JSON {@code null} is returned as
   * {@link #NULL}.
   *
   * @param path {@code $} followed by {@code .name}, {@code ['name']} and {@code [index]} steps, as
   *     in Spark's {@code variant_get}. Names are case-sensitive, and indexes start at 0
   * @throws ValueException if the path is invalid
   */
  public Optional<Variant> get(String path) {
    VariantReader reader = reader();
    int at = checked(() -> VariantPath.parse(path)).find(reader, 0);
    return at == VariantReader.MISSING
        ? Optional.empty()
        : Optional.of(
            new Variant(
                reader.isContainer(at) ? metadata : NULL.metadata,
                Arrays.copyOfRange(value, at, reader.end(at))));
  }

  /**
   * Returns the value at a path as a Java object, or empty if it is missing or a JSON {@code null}.
   *
   * <p>Values have these classes: an object {@code Map}, an array {@code List} (both unmodifiable,
   * with {@code null} for JSON's null), an integer {@code Long}, an exact fraction {@code
   * BigDecimal}, and otherwise {@code String}, {@code Boolean}, {@code Double}, {@code Float},
   * {@code byte[]}, {@code LocalDate}, {@code Instant}, {@code LocalDateTime} or {@code UUID}. No
   * value is converted: use {@code Number.class} to accept all numbers.
   *
   * @throws ValueException if the path is invalid or the value has another class
   */
  public <T> Optional<T> get(String path, Class<T> type) {
    Optional<Object> found = get(path).map(part -> toJava(part.reader(), 0));
    if (found.isPresent() && !type.isInstance(found.get())) {
      throw new ValueException(
          "The value at %s has the class %s, not %s. Request Object or Number to accept several classes."
              .formatted(path, found.get().getClass().getSimpleName(), type.getSimpleName()));
    }
    return found.map(type::cast);
  }

  private static Object toJava(VariantReader reader, int at) {
    return switch (reader.kind(at)) {
      case OBJECT -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < reader.count(at); i++) {
          fields.put(reader.name(at, i), toJava(reader, reader.child(at, i)));
        }
        yield Collections.unmodifiableMap(fields);
      }
      case ARRAY -> {
        List<Object> elements = new ArrayList<>();
        for (int i = 0; i < reader.count(at); i++) {
          elements.add(toJava(reader, reader.child(at, i)));
        }
        yield Collections.unmodifiableList(elements);
      }
      case NULL -> null;
      case BOOLEAN -> reader.getBoolean(at);
      case LONG -> reader.getLong(at);
      case DOUBLE -> reader.getDouble(at);
      case FLOAT -> (float) reader.getDouble(at);
      case DECIMAL -> reader.getDecimal(at);
      case STRING -> reader.getString(at);
      case BINARY -> reader.getBytes(at);
      case DATE -> reader.getDate(at);
      case TIMESTAMP -> reader.getInstant(at);
      case TIMESTAMP_NTZ -> reader.getLocalDateTime(at);
      case UUID -> reader.getUuid(at);
    };
  }

  /** Internal: returns a reader whose top-level value is at position 0. */
  public VariantReader reader() {
    return VariantReader.of(metadata, value);
  }

  /** Returns a copy of the metadata, which holds the dictionary of field names. */
  public byte[] metadata() {
    return metadata.clone();
  }

  /** Returns a copy of the encoded value. */
  public byte[] value() {
    return value.clone();
  }

  /**
   * Compares the bytes. The same document can have several encodings, so compare the results of
   * {@link #toJson} to ignore the encoding.
   */
  /** Returns the size of the metadata and the value. */
  public int sizeInBytes() {
    return metadata.length + value.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Variant that
        && Arrays.equals(metadata, that.metadata)
        && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(metadata) + Arrays.hashCode(value);
  }

  /** Returns {@link #toJson}. */
  @Override
  public String toString() {
    return toJson();
  }
}
