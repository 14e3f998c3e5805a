package io.arrowraft.catalog.label;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.KeyOwner;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** A snapshot of the catalog that describes keys by table, index and column values. */
public final class KeyLabels {
  /** Describes keys without a catalog: tables are named by their ids. */
  public static final KeyLabels NONE = new KeyLabels(List.of());

  private static final int KEY_CHARACTERS_MAX = 120;
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private final List<TableSchema> tables;
  private final NavigableMap<Bytes, TableSchema> byPrefix = new TreeMap<>();

  public KeyLabels(List<TableSchema> tables) {
    this.tables = List.copyOf(tables);
    tables.forEach(table -> byPrefix.put(prefix(table.tableId()), table));
  }

  /** Reads the current catalog. */
  public static CompletableFuture<KeyLabels> read(AsyncClient client) {
    return client
        .snapshot()
        .thenCompose(snapshot -> CatalogNames.schemas(snapshot, any -> true))
        .thenApply(KeyLabels::new);
  }

  /** Returns all tables, sorted by name. */
  public List<TableSchema> tables() {
    return tables;
  }

  public Optional<TableSchema> table(long id) {
    return Optional.ofNullable(byPrefix.get(prefix(id)));
  }

  public Optional<TableSchema> table(String name) {
    return tables.stream().filter(table -> table.tableName().toString().equals(name)).findFirst();
  }

  /** Returns a table's name, or {@code table 57} if it is not in the catalog. */
  public String tableName(long id) {
    return table(id).map(table -> table.tableName().toString()).orElse("table " + id);
  }

  /** Converts the boundaries of a region, which are encoded, to the keys that tables use. */
  public static KeyRange plainRange(ByteString startKey, ByteString endKey) {
    return new KeyRange(
        KeySpace.TRANSACTIONAL.keyAt(Bytes.wrap(startKey.toByteArray())),
        KeySpace.TRANSACTIONAL.keyAt(Bytes.wrap(endKey.toByteArray())));
  }

  /** Returns the region boundary at which a table starts. */
  public static ByteString startOf(long tableId) {
    return ByteString.copyFrom(KeySpace.TRANSACTIONAL.regionKey(prefix(tableId)).toByteArray());
  }

  /** Returns the tables that have keys in a range of plain keys, in key order. */
  public Collection<TableSchema> tablesIn(KeyRange range) {
    if (range.isEmpty()) {
      return List.of();
    }
    OptionalLong first = TableKeys.tableIdOf(range.start().unsafeArray());
    Bytes from = first.isPresent() ? prefix(first.getAsLong()) : range.start();
    return (range.end().isEmpty() ? byPrefix.tailMap(from) : byPrefix.subMap(from, range.end()))
        .values();
  }

  /** Describes the range between two region boundaries. */
  public KeyLabel ofRegion(ByteString startKey, ByteString endKey, boolean showKeys) {
    return of(plainRange(startKey, endKey), showKeys);
  }

  /** Describes a range of plain keys. Use {@link KeyRange#point} for a single key. */
  public KeyLabel of(KeyRange range, boolean showKeys) {
    Collection<TableSchema> inRange = tablesIn(range);
    if (inRange.isEmpty()) {
      String key = showKeys && !range.start().isEmpty() ? shorten(range.start().toString()) : null;
      return new KeyLabel(outsideTables(range), null, null, key);
    }
    TableSchema table = inRange.iterator().next();
    String name = table.tableName().toString();
    Optional<IndexSchema> startIndex =
        table.indexes().stream()
            // A range that starts before the table's first index starts with that index.
            .filter(
                index ->
                    range.start().compareTo(TableKeys.indexRange(table.tableId(), index.id()).end())
                        < 0)
            .min(Comparator.comparingLong(IndexSchema::id));
    String index =
        startIndex.filter(each -> endsIn(range, table, each)).map(IndexSchema::name).orElse(null);
    String text = index == null ? name : name + ", index " + index;
    int more = inRange.size() - 1;
    return new KeyLabel(
        more == 0 ? text : text + " and " + more + (more == 1 ? " more table" : " more tables"),
        name,
        index,
        showKeys ? decode(table, startIndex, index == null, range.start()) : null);
  }

  /** Returns whether the range ends before the table's next index or its rows. */
  private static boolean endsIn(KeyRange range, TableSchema table, IndexSchema index) {
    Bytes next =
        table.indexes().stream()
            .filter(other -> other.id() > index.id())
            .map(other -> Bytes.wrap(TableKeys.indexPrefix(table.tableId(), other.id())))
            .min(Comparator.naturalOrder())
            .orElse(Bytes.wrap(TableKeys.rowPrefix(table.tableId())));
    return !range.end().isEmpty() && range.end().compareTo(next) <= 0;
  }

  private static String outsideTables(KeyRange range) {
    OptionalLong id = KeyOwner.tableIdOf(range.start().unsafeArray());
    if (id.isPresent()) {
      return "table " + id.getAsLong();
    }
    return KeyRange.prefix(MetaKeys.all().unsafeArray()).intersection(range).isPresent()
        ? "catalog"
        : "other keys";
  }

  private static String decode(
      TableSchema table, Optional<IndexSchema> index, boolean nameIndex, Bytes key) {
    byte[] bytes = key.unsafeArray();
    try {
      if (TableKeys.isRowKey(table.tableId(), bytes)) {
        return shorten(TableKeyFormatter.primaryKey(table, bytes));
      }
      if (index.isPresent()
          && key.compareTo(TableKeys.indexRange(table.tableId(), index.get().id()).start()) > 0) {
        String values = TableKeyFormatter.indexValues(table, index.get(), bytes);
        return shorten(nameIndex ? index.get().name() + " " + values : values);
      }
      return null;
    } catch (RuntimeException notAWholeKey) {
      // A region may be split at any byte string.
      return shorten(key.toString());
    }
  }

  /** Limits the length of a key, and replaces characters that would control a terminal. */
  private static String shorten(String text) {
    String key = CONTROL.matcher(text).replaceAll("?");
    return key.length() <= KEY_CHARACTERS_MAX ? key : key.substring(0, KEY_CHARACTERS_MAX) + "…";
  }

  private static Bytes prefix(long tableId) {
    return Bytes.wrap(TableKeys.tablePrefix(tableId));
  }
}
