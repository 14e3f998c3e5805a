package io.arrowraft.backup.format;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.RowWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetReader;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.ReadSupport;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.hadoop.example.GroupReadSupport;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;

/**
 * Stores table rows as Parquet. The table's columns are followed by {@code _key}, the row's storage
 * key, and {@code _deleted}. A deleted row has values only in these two columns.
 */
public final class ParquetFormat implements FileFormat {
  /**
   * Target size of a Parquet row group. It is small because a restore keeps one row group in memory
   * for each backup in the chain.
   */
  private static final long ROW_GROUP_BYTES = 16 << 20;

  private final TableSchema schema;
  private final List<ParquetColumn> columns;
  private final int keyField;
  private final int deletedField;

  public ParquetFormat(TableSchema schema) {
    this.schema = schema;
    this.columns =
        schema.columns().stream()
            .map(
                column ->
                    new ParquetColumn(column.name(), column.type(), schema.indexOf(column.id())))
            .toList();
    this.keyField = columns.size();
    this.deletedField = keyField + 1;
  }

  @Override
  public String extension() {
    return ".parquet";
  }

  private MessageType type() {
    Types.MessageTypeBuilder message = Types.buildMessage();
    columns.forEach(column -> message.addField(column.parquetType(Type.Repetition.OPTIONAL)));
    return message
        .required(PrimitiveTypeName.BINARY)
        .named(unused("_key"))
        .required(PrimitiveTypeName.BOOLEAN)
        .named(unused("_deleted"))
        .named("row");
  }

  private String unused(String name) {
    return schema.column(name).isPresent() ? unused("_" + name) : name;
  }

  @Override
  public Writer create(OutputStream file) throws IOException {
    MessageType type = type();
    RowReader rows = new RowReader(schema);
    ParquetWriter<Group> out =
        ExampleParquetWriter.builder(ParquetStreams.output(file))
            .withConf(new PlainParquetConfiguration())
            .withType(type)
            .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
            .withCompressionCodec(CompressionCodecName.ZSTD)
            .withRowGroupSize(ROW_GROUP_BYTES)
            .build();
    return new Writer() {
      @Override
      public void write(Entry entry) throws IOException {
        Group group = new SimpleGroup(type);
        if (entry.value().isPresent()) {
          Object[] values = rows.read(entry.key().unsafeArray(), entry.value().get().unsafeArray());
          columns.forEach(column -> column.write(group, values[column.field()]));
        }
        group.add(keyField, Binary.fromConstantByteArray(entry.key().unsafeArray()));
        group.add(deletedField, entry.value().isEmpty());
        out.write(group);
      }

      @Override
      public void close() throws IOException {
        out.close();
      }
    };
  }

  @Override
  public Reader open(BackupStorage storage, String file) throws IOException {
    RowWriter rows = new RowWriter();
    ParquetReader<Group> in = new GroupReaderBuilder(ParquetStreams.input(storage, file)).build();
    return new Reader() {
      @Override
      public Entry read() throws IOException {
        Group group = in.read();
        if (group == null) {
          throw new IOException("the file is truncated");
        }
        Bytes key = Bytes.wrap(group.getBinary(keyField, 0).getBytes());
        if (group.getBoolean(deletedField, 0)) {
          return new Entry(key, Optional.empty());
        }
        Object[] values = columns.stream().map(column -> column.read(group)).toArray();
        return new Entry(key, Optional.of(Bytes.wrap(rows.write(schema, values))));
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }

  /** Builds a Parquet reader that does not need a Hadoop file system. */
  private static final class GroupReaderBuilder extends ParquetReader.Builder<Group> {
    GroupReaderBuilder(InputFile file) {
      super(file, new PlainParquetConfiguration());
    }

    @Override
    protected ReadSupport<Group> getReadSupport() {
      return new GroupReadSupport();
    }
  }
}
