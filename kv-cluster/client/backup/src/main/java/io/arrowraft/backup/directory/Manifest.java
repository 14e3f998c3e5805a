package io.arrowraft.backup.directory;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.format.PairFormat;
import io.arrowraft.backup.format.ParquetFormat;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.keys.Timestamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The manifest of one backup, stored in {@code manifest.json}. While the backup is in progress, the
 * checkpoint has the same form, and all listed parts except the last are complete.
 *
 * @param cluster the id of the source cluster
 * @param base the timestamp of the previous backup if this backup may depend on it, otherwise 0
 * @param only the requested tables; empty for the whole cluster
 */
public record Manifest(
    int version,
    int number,
    String cluster,
    @JsonFormat(shape = JsonFormat.Shape.STRING) long timestamp,
    @JsonFormat(shape = JsonFormat.Shape.STRING) long base,
    List<String> only,
    RowFormat format,
    SavedCatalog catalog,
    List<BackupPart> parts) {
  public static final int VERSION = 2;
  public static final ObjectMapper JSON =
      new ObjectMapper()
          .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .enable(SerializationFeature.INDENT_OUTPUT);

  public Manifest {
    only = List.copyOf(only);
    parts = List.copyOf(parts);
  }

  public Timestamp at() {
    return new Timestamp(timestamp);
  }

  /** Returns the oldest timestamp whose state the backup depends on. */
  public long oldestRead() {
    return base == 0 ? timestamp : base;
  }

  public Manifest withParts(List<BackupPart> done) {
    return new Manifest(version, number, cluster, timestamp, base, only, format, catalog, done);
  }

  public byte[] encode() throws IOException {
    return (JSON.writeValueAsString(this) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a manifest with only what a task needs to write or read one part. */
  public Manifest reducedTo(BackupPart part) {
    List<SavedTable> tables =
        part.id().inTable() ? List.of(catalog.table(part.id().table()).schemaOnly()) : List.of();
    SavedCatalog reduced =
        new SavedCatalog(Map.of(), tables, Map.of(), Map.of(), catalog.lastTableId());
    return new Manifest(
        version, number, cluster, timestamp, base, List.of(), format, reduced, List.of(part));
  }

  public List<BackupPart.DataFile> files() {
    return parts.stream().flatMap(part -> part.files().stream()).toList();
  }

  public Optional<BackupPart> part(PartId id) {
    return parts.stream().filter(part -> part.id().equals(id)).findFirst();
  }

  /** Returns the parts that the completed backup will contain, in order. */
  public List<PartId> plan() {
    List<PartId> plan = new ArrayList<>();
    for (SavedTable table : catalog.tables()) {
      table
          .indexes()
          .forEach(index -> plan.add(new PartId(PartId.Kind.INDEX, table.id(), index.id())));
      plan.add(new PartId(PartId.Kind.ROWS, table.id(), 0));
    }
    if (only.isEmpty()) {
      plan.addAll(List.of(PartId.KEYS, PartId.RAW));
    }
    return plan;
  }

  public FileFormat formatOf(PartId id) {
    return format == RowFormat.PARQUET && id.kind() == PartId.Kind.ROWS
        ? new ParquetFormat(catalog.table(id.table()).schema())
        : new PairFormat();
  }

  /** Returns the directory for a part's files, relative to the backup's folder. */
  public String folderOf(PartId id) {
    return switch (id.kind()) {
      case ROWS -> catalog.table(id.table()).folder() + "/rows";
      case INDEX -> catalog.table(id.table()).folder() + "/index-" + id.index();
      case KEYS -> "keys";
      case RAW -> "raw";
    };
  }
}
