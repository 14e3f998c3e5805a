package io.arrowraft.catalog.name;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists and reserves the names of namespaces, tables and views. Tables and views share the names of
 * a namespace.
 *
 * <p>Every transaction that gives a table or a view a name also writes {@link MetaKeys#nameGuard}.
 * Two that use the same name in any case therefore conflict, and the one that retries sees the
 * other.
 */
public final class CatalogNames {

  private CatalogNames() {}

  /** Lists all namespaces, sorted by name. */
  public static CompletableFuture<List<String>> namespaces(TransactionalReader reader) {
    return scan(reader, MetaKeys.namespaces(), MetaKeys::namespaceOf);
  }

  /** Lists the tables of a namespace, sorted by name. */
  public static CompletableFuture<List<TableName>> tables(
      TransactionalReader reader, String namespace) {
    return scan(reader, MetaKeys.tables(namespace), MetaKeys::tableOf);
  }

  /** Reads the schemas of all tables that satisfy a filter, with one request for each page. */
  public static CompletableFuture<List<TableSchema>> schemas(
      TransactionalReader reader, Predicate<TableSchema> filter) {
    Function<KeyValue, Optional<TableSchema>> decode =
        pair ->
            Optional.of(SchemaRecords.decode(MetaKeys.tableOf(pair.key()), pair.value()))
                .filter(filter);
    return PrefixScan.scan(
            reader,
            ScanRange.of(MetaKeys.tables(), MetaKeys.endOf(MetaKeys.tables())),
            decode,
            new ArrayList<>())
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  /** Reads the schemas of the tables of a namespace, sorted by name. */
  public static CompletableFuture<List<TableSchema>> schemas(
      TransactionalReader reader, String namespace) {
    return PrefixScan.pairs(reader, MetaKeys.tables(namespace))
        .thenApply(
            pairs ->
                pairs.stream()
                    .map(pair -> SchemaRecords.decode(MetaKeys.tableOf(pair.key()), pair.value()))
                    .toList());
  }

  /** Lists the views of a namespace, sorted by name. */
  public static CompletableFuture<List<TableName>> views(
      TransactionalReader reader, String namespace) {
    return scan(reader, MetaKeys.views(namespace), MetaKeys::viewOf);
  }

  /**
   * Returns the namespaces that a case-insensitive name may refer to: the one that is spelled
   * exactly like it, or else all that differ from it only in case.
   */
  public static List<String> candidates(List<String> namespaces, String name) {
    return namespaces.contains(name)
        ? List.of(name)
        : namespaces.stream().filter(name::equalsIgnoreCase).toList();
  }

  /**
   * Returns the tables and views whose names equal {@code name} if case is ignored. Searches the
   * {@link #candidates} for its namespace. An exact match is returned alone, without a search.
   */
  public static CompletableFuture<List<TableName>> spellings(
      TransactionalReader reader, TableName name) {
    return exists(reader, name)
        .thenCompose(
            exact ->
                exact ? CompletableFuture.completedFuture(List.of(name)) : search(reader, name));
  }

  private static CompletableFuture<Boolean> exists(TransactionalReader reader, TableName name) {
    return reader
        .batchGet(List.of(MetaKeys.table(name), MetaKeys.view(name)))
        .thenApply(found -> !found.isEmpty());
  }

  private static CompletableFuture<List<TableName>> search(
      TransactionalReader reader, TableName name) {
    return namespaces(reader)
        .thenCompose(
            all -> {
              CompletableFuture<List<TableName>> found =
                  CompletableFuture.completedFuture(List.of());
              for (String namespace : candidates(all, name.namespace())) {
                found =
                    found
                        .thenCombine(tables(reader, namespace), CatalogNames::concat)
                        .thenCombine(views(reader, namespace), CatalogNames::concat);
              }
              return found;
            })
        .thenApply(
            all -> all.stream().filter(each -> each.name().equalsIgnoreCase(name.name())).toList());
  }

  private static List<TableName> concat(List<TableName> first, List<TableName> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /**
   * Returns the existing table or view that conflicts with a new name, if there is one.
   *
   * @param released the name that the same transaction gives up, in the case of a rename
   */
  public static CompletableFuture<Optional<TableName>> conflict(
      TransactionalReader reader,
      TableName name,
      NameMatching matching,
      Optional<TableName> released) {
    if (matching == NameMatching.EXACT) {
      return exists(reader, name).thenApply(taken -> Optional.of(name).filter(any -> taken));
    }
    return spellings(reader, name)
        .thenApply(
            found ->
                found.stream()
                    .filter(each -> each.equals(name) || !released.equals(Optional.of(each)))
                    .findFirst());
  }

  /** Like {@link #conflict}, but fails with {@link ErrorCode#TABLE_EXISTS} if there is one. */
  public static CompletableFuture<Void> requireFree(
      TransactionalReader reader,
      TableName name,
      NameMatching matching,
      Optional<TableName> released) {
    return conflict(reader, name, matching, released)
        .thenAccept(
            taken -> {
              if (taken.isPresent()) {
                throw new InvalidRequestException(
                    ErrorCode.TABLE_EXISTS, "Table or view " + taken.get() + " already exists");
              }
            });
  }

  /** Scans all keys with a prefix and decodes a name from each. */
  public static <T> CompletableFuture<List<T>> scan(
      TransactionalReader reader, Bytes prefix, Function<Bytes, T> decode) {
    return PrefixScan.scan(
        reader,
        ScanRange.of(prefix, MetaKeys.endOf(prefix)).withoutValues(),
        pair -> decode.apply(pair.key()),
        new ArrayList<>());
  }
}
