package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.Column;
import io.arrowraft.table.ConstraintCodec;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchemaCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serializes a job record as a version byte followed by the fields in order. */
final class JobCodec {
  /** Legacy format version that does not store the number of index backfill ranges. */
  private static final int BEFORE_PARTS = 1;

  private static final int VERSION = 2;
  private static final int LENGTH_MAX = 1 << 20;
  private static final int ADD_INDEX = 1;
  private static final int DROP_INDEX = 2;

  /** This code and the next two are single-column changes, written by older versions. */
  private static final int ADD_COLUMN = 3;

  private static final int DROP_COLUMN = 4;
  private static final int RENAME_COLUMN = 5;
  private static final int TRUNCATE = 6;
  private static final int REPLACE = 7;
  private static final int ADD_COLUMNS = 8;
  private static final int DROP_COLUMNS = 9;
  private static final int EDIT = 10;
  private static final int RENAME_TABLE = 11;
  private static final int RENAME_TABLE_IGNORING_CASE = 20;

  /**
   * Type code of a staging table swap as written by older versions, without the id of the replaced
   * table.
   */
  private static final int SWAP_BY_NAME = 12;

  private static final int SWAP = 13;
  private static final int SWAP_IF_UNCHANGED = 14;

  private static final int ADD_CONSTRAINT = 30;
  private static final int SET_NOT_NULL = 31;

  private JobCodec() {}

  static Bytes encode(Job job) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeLong(job.id());
      out.writeUTF(job.table().namespace());
      out.writeUTF(job.table().name());
      writeChange(out, job.change());
      out.writeByte(job.phase().code());
      out.writeLong(job.tableId());
      out.writeLong(job.objectId());
      out.writeByte(job.state().code());
      out.writeLong(job.schemaVersion());
      writeBytes(out, new byte[0]); // Reserved.
      out.writeLong(job.fill().rowsDone());
      out.writeLong(job.fill().rowsExpected());
      out.writeBoolean(job.fill().complete());
      out.writeInt(job.fill().parts());
      out.writeBoolean(job.cancelled());
      out.writeUTF(job.failure());
      out.writeLong(job.owner());
      out.writeLong(job.ownedUntilMillis());
      // Comes last, where earlier releases ignore it.
      if (job.change() instanceof SchemaChange.Swap swap && swap.isRestore()) {
        out.writeLong(swap.restoredOver());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static void writeChange(DataOutputStream out, SchemaChange change) throws IOException {
    if (change instanceof SchemaChange.AddIndex add) {
      out.writeByte(ADD_INDEX);
      out.writeUTF(add.name());
      out.writeBoolean(add.unique());
      writeNames(out, add.columns());
    } else if (change instanceof SchemaChange.DropIndex drop) {
      out.writeByte(DROP_INDEX);
      out.writeUTF(drop.name());
    } else if (change instanceof SchemaChange.AddColumns add) {
      out.writeByte(ADD_COLUMNS);
      out.writeInt(add.columns().size());
      for (Column column : add.columns()) {
        writeBytes(out, TableSchemaCodec.encodeColumn(column));
      }
    } else if (change instanceof SchemaChange.DropColumns drop) {
      out.writeByte(DROP_COLUMNS);
      writeNames(out, drop.names());
    } else if (change instanceof SchemaChange.Edit edit) {
      out.writeByte(EDIT);
      out.writeInt(edit.edits().size());
      for (SchemaEdit each : edit.edits()) {
        DefinitionEditCodec.write(out, each);
      }
    } else if (change instanceof SchemaChange.RenameTable rename) {
      out.writeByte(
          rename.matching() == NameMatching.EXACT ? RENAME_TABLE : RENAME_TABLE_IGNORING_CASE);
      out.writeUTF(rename.to().namespace());
      out.writeUTF(rename.to().name());
    } else if (change instanceof SchemaChange.AddConstraint add) {
      out.writeByte(ADD_CONSTRAINT);
      ConstraintCodec.write(out, add.constraint());
    } else if (change instanceof SchemaChange.SetNotNull notNull) {
      out.writeByte(SET_NOT_NULL);
      out.writeUTF(notNull.column());
    } else if (change instanceof SchemaChange.Replace replace) {
      out.writeByte(REPLACE);
      writeBytes(out, TableSchemaCodec.encode(replace.definition()));
    } else if (change instanceof SchemaChange.Swap swap) {
      out.writeByte(swap.unchangedSince().isPresent() ? SWAP_IF_UNCHANGED : SWAP);
      writeBytes(out, TableSchemaCodec.encode(swap.staged()));
      out.writeLong(swap.reclaim());
      out.writeBoolean(swap.sameDefinition());
      out.writeBoolean(swap.onlyIfEmpty());
      out.writeLong(swap.replacedTableId());
      if (swap.unchangedSince().isPresent()) {
        out.writeLong(swap.unchangedSince().get().value());
      }
    } else {
      out.writeByte(TRUNCATE);
    }
  }

  private static void writeNames(DataOutputStream out, List<String> names) throws IOException {
    out.writeInt(names.size());
    for (String name : names) {
      out.writeUTF(name);
    }
  }

  static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static Job decode(Bytes key, Bytes stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.unsafeArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION && version != BEFORE_PARTS) {
        throw corrupt(key, "unsupported format version " + version, null);
      }
      Job job =
          new Job(
              in.readLong(),
              new TableName(in.readUTF(), in.readUTF()),
              readChange(in),
              phase(in.readUnsignedByte()),
              in.readLong(),
              in.readLong(),
              SchemaState.ofCode(in.readUnsignedByte()),
              in.readLong(),
              readFill(in, version),
              in.readBoolean(),
              in.readUTF(),
              in.readLong(),
              in.readLong());
      return job.change() instanceof SchemaChange.Swap swap && in.available() > 0
          ? job.withChange(swap.asRestoreOver(in.readLong()))
          : job;
    } catch (IOException | SchemaException broken) {
      throw corrupt(key, broken.getMessage(), broken);
    }
  }

  private static Job.Fill readFill(DataInputStream in, int version) throws IOException {
    readBytes(in); // Reserved.
    return new Job.Fill(
        in.readLong(),
        in.readLong(),
        in.readBoolean(),
        version == BEFORE_PARTS ? 0 : checked(in.readInt()));
  }

  private static SchemaChange readChange(DataInputStream in) throws IOException {
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case ADD_INDEX ->
          new SchemaChange.AddIndex(in.readUTF(), in.readBoolean(), readList(in, in::readUTF));
      case DROP_INDEX -> new SchemaChange.DropIndex(in.readUTF());
      case ADD_COLUMN -> new SchemaChange.AddColumns(List.of(readColumn(in)));
      case ADD_COLUMNS -> new SchemaChange.AddColumns(readList(in, () -> readColumn(in)));
      case DROP_COLUMN -> new SchemaChange.DropColumns(List.of(in.readUTF()));
      case DROP_COLUMNS -> new SchemaChange.DropColumns(readList(in, in::readUTF));
      case RENAME_COLUMN ->
          new SchemaChange.Edit(List.of(new SchemaEdit.RenameColumn(in.readUTF(), in.readUTF())));
      case EDIT -> new SchemaChange.Edit(readList(in, () -> DefinitionEditCodec.read(in)));
      case RENAME_TABLE -> new SchemaChange.RenameTable(new TableName(in.readUTF(), in.readUTF()));
      case RENAME_TABLE_IGNORING_CASE ->
          new SchemaChange.RenameTable(
              new TableName(in.readUTF(), in.readUTF()), NameMatching.IGNORE_CASE);
      case SWAP, SWAP_BY_NAME, SWAP_IF_UNCHANGED ->
          new SchemaChange.Swap(
              TableSchemaCodec.decode(readBytes(in)),
              in.readLong(),
              in.readBoolean(),
              in.readBoolean(),
              kind == SWAP_BY_NAME ? 0 : in.readLong(),
              kind == SWAP_IF_UNCHANGED
                  ? Optional.of(new Timestamp(in.readLong()))
                  : Optional.empty(),
              0);
      case ADD_CONSTRAINT -> new SchemaChange.AddConstraint(ConstraintCodec.readConstraint(in));
      case SET_NOT_NULL -> new SchemaChange.SetNotNull(in.readUTF());
      case TRUNCATE -> new SchemaChange.Truncate();
      case REPLACE -> new SchemaChange.Replace(TableSchemaCodec.decode(readBytes(in)));
      default -> throw new IOException("unknown change type " + kind);
    };
  }

  private interface Reading<T> {
    T next() throws IOException;
  }

  private static <T> List<T> readList(DataInputStream in, Reading<T> reading) throws IOException {
    List<T> all = new ArrayList<>();
    for (int left = checked(in.readInt()); left > 0; left--) {
      all.add(reading.next());
    }
    return all;
  }

  private static Column readColumn(DataInputStream in) throws IOException {
    return TableSchemaCodec.decodeColumn(readBytes(in));
  }

  private static Job.Phase phase(int code) throws IOException {
    for (Job.Phase phase : Job.Phase.values()) {
      if (phase.code() == code) {
        return phase;
      }
    }
    throw new IOException("unknown phase " + code);
  }

  static byte[] readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[checked(in.readInt())];
    in.readFully(bytes);
    return bytes;
  }

  private static int checked(int length) throws IOException {
    if (length < 0 || length > LENGTH_MAX) {
      throw new IOException("invalid length " + length);
    }
    return length;
  }

  private static InvalidRequestException corrupt(Bytes key, String what, Throwable cause) {
    return new InvalidRequestException(
        ErrorCode.CORRUPT_DATA,
        "The schema change record at " + key + " is corrupt: " + what,
        cause);
  }
}
