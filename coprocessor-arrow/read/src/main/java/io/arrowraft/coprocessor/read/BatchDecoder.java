package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.Plan;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.arrow.flatbuf.DictionaryBatch;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Decodes an Arrow IPC record batch message into vectors without copying: the vectors' buffers are
 * slices of the message buffer. Confined to one thread.
 */
public final class BatchDecoder implements AutoCloseable {
  /** The marker that precedes the metadata length since Arrow 0.15. */
  private static final int CONTINUATION = -1;

  private static final ArrowType INDEX_TYPE = new ArrowType.Int(16, false);

  private final Schema schema;
  private final BufferAllocator allocator;

  /** The values of the columns that are dictionary-encoded in {@link #root}, by column index. */
  private final Map<Integer, VectorSchemaRoot> dictionaries = new TreeMap<>();

  private VectorSchemaRoot root;

  /** One IPC message of a buffer. The body's offsets are relative to the buffer. */
  private record Part(Message header, long bodyStart, long end) {}

  /** Creates a decoder for the results of a plan. */
  public BatchDecoder(Plan plan, BufferAllocator allocator) {
    this(ArrowSchemas.of(plan.columns()), allocator);
  }

  BatchDecoder(Schema schema, BufferAllocator allocator) {
    this.schema = schema;
    this.allocator = allocator;
    this.root = VectorSchemaRoot.create(schema, allocator);
  }

  /** Counts fields and their descendants, each of which is a node of a record batch. */
  private static int count(List<Field> fields) {
    return fields.stream().mapToInt(field -> 1 + count(field.getChildren())).sum();
  }

  /**
   * Decodes a record batch and the dictionary batches before it, taking ownership of the buffer.
   * Frees the vectors of the previous batch.
   *
   * @throws ReadFailedException if the bytes are not a record batch with this schema
   */
  ReadBatch decode(ArrowBuf message) {
    clear();
    try (message) {
      Map<Integer, Part> encoded = new TreeMap<>();
      Part part = partAt(message, 0);
      while (part.header().headerType() == MessageHeader.DictionaryBatch) {
        encoded.put(columnOf(dictionaryOf(part)), part);
        part = partAt(message, part.end());
      }
      if (part.header().headerType() != MessageHeader.RecordBatch) {
        throw ReadFailedException.malformed(
            "unexpected message type " + part.header().headerType());
      }
      if (!encoded.keySet().equals(dictionaries.keySet())) {
        createVectors(encoded.keySet());
      }
      Map<Integer, FieldVector> values = new TreeMap<>();
      encoded.forEach(
          (column, each) -> {
            load(dictionaries.get(column), dictionaryOf(each).data(), message, each);
            values.put(column, dictionaries.get(column).getVector(0));
          });
      load(root, (RecordBatch) part.header().header(new RecordBatch()), message, part);
      return new ReadBatch(root.getFieldVectors(), root.getRowCount(), values);
    }
  }

  /** Same as {@link #decode}, for a message whose buffer the caller will reuse. */
  public ReadBatch decodeCopy(ByteBuffer message) {
    ArrowBuf copy = allocator.buffer(message.remaining());
    copy.setBytes(0, message, message.position(), message.remaining());
    return decode(copy);
  }

  private static Part partAt(ArrowBuf message, long start) {
    long size = message.capacity();
    long metadataStart =
        start + (size - start >= 8 && message.getInt(start) == CONTINUATION ? 8 : 4);
    int metadataBytes = size < metadataStart ? -1 : message.getInt(metadataStart - 4);
    long bodyStart = metadataStart + metadataBytes;
    if (metadataBytes < 4 || bodyStart > size) {
      throw ReadFailedException.malformed(
          "invalid metadata length " + metadataBytes + " in a message of " + size + " bytes");
    }
    Message header =
        Message.getRootAsMessage(
            message.nioBuffer(metadataStart, metadataBytes).order(ByteOrder.LITTLE_ENDIAN));
    if (header.bodyLength() < 0 || header.bodyLength() > size - bodyStart) {
      throw ReadFailedException.malformed(
          "invalid body length " + header.bodyLength() + " in a message of " + size + " bytes");
    }
    return new Part(header, bodyStart, bodyStart + header.bodyLength());
  }

  private static DictionaryBatch dictionaryOf(Part part) {
    return (DictionaryBatch) part.header().header(new DictionaryBatch());
  }

  private int columnOf(DictionaryBatch dictionary) {
    long id = dictionary.id();
    if (id < 0 || id >= schema.getFields().size()) {
      throw ReadFailedException.malformed("dictionary " + id + " does not belong to a column");
    }
    return (int) id;
  }

  /** Replaces the vectors. Each batch decides which of its columns are dictionary-encoded. */
  private void createVectors(Set<Integer> encoded) {
    close();
    dictionaries.clear();
    List<Field> fields = new ArrayList<>(schema.getFields());
    for (int column : encoded) {
      Field values = fields.set(column, Field.nullable(fields.get(column).getName(), INDEX_TYPE));
      dictionaries.put(column, VectorSchemaRoot.create(new Schema(List.of(values)), allocator));
    }
    root = VectorSchemaRoot.create(new Schema(fields), allocator);
  }

  /**
   * Returns the row count of a message's record batch, or 0 if it has none. Errors are left to
   * {@link #decode}, which reports them on the reader's thread.
   */
  static long rows(ArrowBuf message) {
    try {
      Part part = partAt(message, 0);
      while (part.header().headerType() == MessageHeader.DictionaryBatch) {
        part = partAt(message, part.end());
      }
      return part.header().headerType() == MessageHeader.RecordBatch
          ? ((RecordBatch) part.header().header(new RecordBatch())).length()
          : 0;
    } catch (ReadFailedException malformed) {
      return 0;
    }
  }

  private static void load(
      VectorSchemaRoot target, RecordBatch recordBatch, ArrowBuf message, Part part) {
    int fieldCount = count(target.getSchema().getFields());
    if (recordBatch.nodesLength() != fieldCount) {
      throw ReadFailedException.malformed(
          "it has " + recordBatch.nodesLength() + " columns, but the plan has " + fieldCount);
    }
    ArrowBuf body = message.slice(part.bodyStart(), part.end() - part.bodyStart());
    // Retain an extra reference: deserialization releases one reference to the message body,
    // which shares its reference count with the message buffer.
    body.getReferenceManager().retain();
    try (ArrowRecordBatch batch = deserialize(recordBatch, body)) {
      new VectorLoader(target).load(batch);
    }
  }

  private static ArrowRecordBatch deserialize(RecordBatch recordBatch, ArrowBuf body) {
    try {
      return MessageSerializer.deserializeRecordBatch(recordBatch, body);
    } catch (java.io.IOException malformed) {
      throw ReadFailedException.malformed(malformed.getMessage());
    }
  }

  /** Frees the vectors of the last batch. */
  void clear() {
    root.clear();
    dictionaries.values().forEach(VectorSchemaRoot::clear);
  }

  @Override
  public void close() {
    root.close();
    dictionaries.values().forEach(VectorSchemaRoot::close);
  }
}
