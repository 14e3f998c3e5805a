package io.arrowraft.cli.transfer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetReader;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.ReadSupport;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.hadoop.metadata.FileMetaData;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.execution.datasources.DataSourceUtils;
import org.apache.spark.sql.execution.datasources.parquet.ParquetReadSupport;
import org.apache.spark.sql.execution.datasources.parquet.ParquetToSparkSchemaConverter;
import org.apache.spark.sql.execution.datasources.parquet.ParquetWriteSupport;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.Option;

/** Parquet, with Spark's mapping of types. */
final class ParquetFiles {
  private static final long ROW_GROUP_BYTES = 32L << 20;

  private ParquetFiles() {}

  /** Returns the settings that Spark's Parquet classes require. */
  private static Configuration settings() {
    Configuration settings = new Configuration(false);
    settings.setBoolean(SQLConf.PARQUET_BINARY_AS_STRING().key(), false);
    settings.setBoolean(SQLConf.PARQUET_INT96_AS_TIMESTAMP().key(), true);
    settings.setBoolean(SQLConf.CASE_SENSITIVE().key(), true);
    settings.setBoolean(SQLConf.PARQUET_INFER_TIMESTAMP_NTZ_ENABLED().key(), true);
    settings.setBoolean(SQLConf.LEGACY_PARQUET_NANOS_AS_LONG().key(), true);
    settings.setBoolean(SQLConf.PARQUET_WRITE_LEGACY_FORMAT().key(), false);
    settings.setBoolean(SQLConf.PARQUET_FIELD_ID_WRITE_ENABLED().key(), false);
    settings.setBoolean(SQLConf.PARQUET_ANNOTATE_VARIANT_LOGICAL_TYPE().key(), true);
    settings.set(SQLConf.PARQUET_OUTPUT_TIMESTAMP_TYPE().key(), "TIMESTAMP_MICROS");
    return settings;
  }

  /** Reads a Parquet file. */
  static final class Input implements RowFileReader {
    private final LocalInputFile file;
    private final FileMetaData metadata;
    private final long rowCount;
    private final StructType stored;

    /** The timestamp columns that have nanoseconds, which Spark reads as integers. */
    private final List<Integer> nanoseconds = new ArrayList<>();

    private final StructType schema;
    private ParquetReader<InternalRow> reader;
    private long row;

    Input(Path path) throws IOException {
      file = new LocalInputFile(path);
      try (ParquetFileReader footer = ParquetFileReader.open(file)) {
        metadata = footer.getFileMetaData();
        rowCount = footer.getRecordCount();
      } catch (RuntimeException invalid) {
        throw new IllegalArgumentException(path + " is not a valid Parquet file.", invalid);
      }
      // Only Spark's own description of the columns identifies intervals.
      String described =
          metadata.getKeyValueMetaData().get(ParquetReadSupport.SPARK_METADATA_KEY());
      stored =
          described != null
              ? ParquetReadSupport.expandUDT((StructType) DataType.fromJson(described))
              : new ParquetToSparkSchemaConverter(settings()).convert(metadata.getSchema());
      StructType columns = new StructType();
      for (StructField field : stored.fields()) {
        DataType type = field.dataType().asNullable();
        if (metadata.getSchema().getType(field.name()).getLogicalTypeAnnotation()
                instanceof TimestampLogicalTypeAnnotation time
            && time.getUnit() == TimeUnit.NANOS) {
          nanoseconds.add(columns.size());
          type = time.isAdjustedToUTC() ? DataTypes.TimestampType : DataTypes.TimestampNTZType;
        }
        columns = columns.add(field.name(), type);
      }
      schema = columns;
    }

    @Override
    public StructType schema(Optional<StructType> table) {
      return schema;
    }

    @Override
    public void start(StructType unchanged) throws IOException {
      Configuration settings = settings();
      settings.set(ParquetReadSupport.SPARK_ROW_REQUESTED_SCHEMA(), stored.json());
      Map<String, String> properties = metadata.getKeyValueMetaData();
      ParquetReadSupport support =
          new ParquetReadSupport(
              Option.empty(),
              false,
              DataSourceUtils.datetimeRebaseSpec(properties::get, "CORRECTED"),
              DataSourceUtils.int96RebaseSpec(properties::get, "CORRECTED"));
      reader =
          new ParquetReader.Builder<InternalRow>(file) {
            @Override
            protected ReadSupport<InternalRow> getReadSupport() {
              return support;
            }
          }.withConf(settings).build();
    }

    @Override
    public InternalRow next() throws IOException {
      row++;
      InternalRow values = reader.read();
      for (int column : values == null ? List.<Integer>of() : nanoseconds) {
        if (!values.isNullAt(column)) {
          if (values.getLong(column) % 1_000 != 0) {
            throw new IllegalArgumentException(
                "Column %s has a fraction of a microsecond, which a table cannot store. Round it first."
                    .formatted(schema.fields()[column].name()));
          }
          values.setLong(column, values.getLong(column) / 1_000);
        }
      }
      return values;
    }

    @Override
    public String location() {
      return "row " + row;
    }

    @Override
    public double progress() {
      return Math.min(1, (double) row / Math.max(1, rowCount));
    }

    @Override
    public void close() throws IOException {
      if (reader != null) {
        reader.close();
      }
    }
  }

  /** Writes a Parquet file. */
  static final class Output implements RowFileWriter {
    private final ParquetWriter<InternalRow> writer;

    Output(Path path, StructType schema) throws IOException {
      Configuration settings = settings();
      ParquetWriteSupport.setSchema(schema, settings);
      writer =
          new Builder(path)
              .withConf(settings)
              .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
              .withCompressionCodec(CompressionCodecName.SNAPPY)
              .withRowGroupSize(ROW_GROUP_BYTES)
              .build();
    }

    @Override
    public void write(InternalRow row) throws IOException {
      writer.write(row);
    }

    @Override
    public void close() throws IOException {
      writer.close();
    }
  }

  private static final class Builder extends ParquetWriter.Builder<InternalRow, Builder> {
    Builder(Path path) {
      super(new LocalOutputFile(path));
    }

    @Override
    protected Builder self() {
      return this;
    }

    @Override
    @SuppressWarnings("deprecation") // The method is abstract.
    protected WriteSupport<InternalRow> getWriteSupport(Configuration settings) {
      return new ParquetWriteSupport();
    }
  }
}
