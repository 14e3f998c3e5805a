package io.arrowraft.backup.restore;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.directory.MergedPairs;
import io.arrowraft.backup.directory.SavedCatalog;
import io.arrowraft.backup.directory.SavedTable;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Describes which parts of a backup are restored and under which names.
 *
 * @param tables the tables, keyed by their target names
 * @param views the stored definitions of the views; empty unless the whole backup is restored
 * @param users the stored records of the users; empty unless the whole backup is restored
 * @param namespaces the namespaces to create if they do not exist, with their properties
 * @param parts the parts in restore order; parts that are immediately visible to other clients come
 *     last
 */
record RestorePlan(
    Manifest manifest,
    BackupChain chain,
    Map<TableName, SavedTable> tables,
    Map<TableName, Bytes> views,
    Map<String, Bytes> users,
    Map<String, Map<String, String>> namespaces,
    List<BackupPart> parts) {

  static RestorePlan of(BackupDirectory directory, RestoreOptions options, BackupListener listener)
      throws IOException {
    TreeSet<Integer> numbers = directory.requireNumbers();
    int number = options.backup().orElse(numbers.last());
    if (!numbers.contains(number)) {
      throw new BackupException(
          directory.describe()
              + " has no backup "
              + number
              + ". Available backups: "
              + SavedCatalog.abbreviate(List.copyOf(numbers.descendingSet()))
              + ".");
    }
    if (options.backup().isEmpty() && !directory.unfinished().isEmpty()) {
      listener.note("The newest backup is unfinished; using backup " + number);
    }
    Manifest manifest = directory.manifest(number);
    return of(manifest, new BackupChain(directory, manifest), options);
  }

  static RestorePlan of(Manifest manifest, BackupChain chain, RestoreOptions options) {
    SavedCatalog catalog = manifest.catalog();
    Map<TableName, SavedTable> tables = tables(catalog, options);
    boolean everything = options.tables().isEmpty() && options.as().isEmpty();
    Map<String, Map<String, String>> namespaces =
        new TreeMap<>(everything ? catalog.namespaces() : Map.of());
    for (TableName name : tables.keySet()) {
      namespaces.put(
          name.namespace(), catalog.namespaces().getOrDefault(name.namespace(), Map.of()));
    }
    Map<TableName, Bytes> views = new TreeMap<>();
    Map<String, Bytes> users = new TreeMap<>();
    if (everything) {
      catalog
          .users()
          .forEach(
              (name, stored) -> users.put(name, Bytes.wrap(Base64.getDecoder().decode(stored))));
      catalog
          .views()
          .forEach(
              (name, stored) ->
                  views.put(TableName.parse(name), Bytes.wrap(Base64.getDecoder().decode(stored))));
    }
    Set<Long> ids = tables.values().stream().map(SavedTable::id).collect(Collectors.toSet());
    return new RestorePlan(
        manifest,
        chain,
        tables,
        views,
        users,
        namespaces,
        manifest.parts().stream()
            .filter(part -> everything || ids.contains(part.id().table()))
            .toList());
  }

  private static Map<TableName, SavedTable> tables(SavedCatalog catalog, RestoreOptions options) {
    List<SavedTable> chosen =
        options.tables().isEmpty()
            ? catalog.tables()
            : options.tables().stream().map(catalog::table).toList();
    if (options.as().isPresent() && chosen.size() != 1) {
      throw new BackupException(
          "The new name "
              + options.as().get()
              + " requires exactly one table, but "
              + chosen.size()
              + " are selected. Select one with --table.");
    }
    Map<TableName, SavedTable> tables = new TreeMap<>();
    chosen.forEach(table -> tables.put(options.as().orElse(TableName.parse(table.name())), table));
    return tables;
  }

  /** Verifies every required file, and fails with a list of all corrupt or missing ones. */
  void checkFiles(BackupListener listener) throws IOException {
    requireIntact(BackupChain.check(chain.layers(parts), listener, bytes -> {}));
  }

  /** Fails if verifying the files has found problems. */
  void requireIntact(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new BackupException(
          "Backup "
              + manifest.number()
              + " cannot be restored:\n  "
              + String.join("\n  ", problems)
              + "\n"
              + "Restore these files from a copy, or use --backup or --table to select data that"
              + " does not need them.");
    }
  }

  /** Decodes and merges every part, and compares its keys with the manifest. */
  void checkKeys(BackupListener listener) throws IOException {
    listener.begin("counting entries", parts.stream().mapToLong(part -> part.keys().count()).sum());
    long done = 0;
    for (BackupPart part : parts) {
      long count = 0;
      try (MergedPairs pairs = new MergedPairs(chain.layers(part.id()), Bytes.EMPTY)) {
        while (pairs.next() != null) {
          count++;
        }
      }
      requireCount(part, count, "its files contain", "Select another backup with --backup");
      done += count;
      listener.reached(done);
    }
  }

  /**
   * Fails unless a part has as many rows, index entries or keys as the manifest records.
   *
   * @param where a phrase for the error message that describes where they were counted
   */
  void requireCount(BackupPart part, long count, String where, String remedy) {
    if (count != part.keys().count()) {
      throw new BackupException(
          "The manifest of backup %d records %d entries for %s, but %s %d. %s."
              .formatted(
                  manifest.number(),
                  part.keys().count(),
                  manifest.folderOf(part.id()),
                  where,
                  count,
                  remedy));
    }
  }

  /**
   * Returns an identifier that is equal for two runs of the same restore, regardless of the
   * directory's location.
   */
  String identity() {
    return manifest.cluster()
        + "/"
        + manifest.timestamp()
        + "/"
        + parts.size()
        + tables.entrySet().stream()
            .map(table -> "/" + table.getValue().id() + "=" + table.getKey())
            .collect(Collectors.joining());
  }

  BackupSummary summary() {
    return BackupSummary.of(manifest, parts);
  }
}
