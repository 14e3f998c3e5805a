package io.arrowraft.coprocessor.read;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Decodes an Arrow IPC record batch message into vectors without copying: the vectors' buffers are
 * slices of the message buffer. Confined to one thread.
 */
final class BatchDecoder implements AutoCloseable {
  /** The marker that precedes the metadata length since Arrow 0.15. */
  private static final int CONTINUATION = -1;

  private final VectorSchemaRoot root;
  private final VectorLoader loader;
  private final int fieldCount;

  BatchDecoder(Schema schema, BufferAllocator allocator) {
    this.root = VectorSchemaRoot.create(schema, allocator);
    this.loader = new VectorLoader(root);
    this.fieldCount = count(schema.getFields());
  }

  /** Counts fields and their descendants, each of which is a node of a record batch. */
  private static int count(List<Field> fields) {
    return fields.stream().mapToInt(field -> 1 + count(field.getChildren())).sum();
  }

  /**
   * Decodes a message, taking ownership of its buffer. Frees the vectors of the previous batch.
   *
   * @throws ReadFailedException if the bytes are not a record batch with this schema
   */
  ReadBatch decode(ArrowBuf message) {
    clear();
    try (message) {
      long size = message.capacity();
      long prefix = size >= 8 && message.getInt(0) == CONTINUATION ? 8 : 4;
      int metadataBytes = size < prefix ? -1 : message.getInt(prefix - 4);
      if (metadataBytes < 4 || prefix + metadataBytes > size) {
        throw ReadFailedException.malformed(
            "invalid metadata length " + metadataBytes + " in a message of " + size + " bytes");
      }
      ByteBuffer metadata = message.nioBuffer(prefix, metadataBytes).order(ByteOrder.LITTLE_ENDIAN);
      Message header = Message.getRootAsMessage(metadata);
      if (header.headerType() != MessageHeader.RecordBatch) {
        throw ReadFailedException.malformed("unexpected message type " + header.headerType());
      }
      long bodyStart = prefix + metadataBytes;
      if (header.bodyLength() < 0 || bodyStart + header.bodyLength() > size) {
        throw ReadFailedException.malformed(
            "invalid body length " + header.bodyLength() + " in a message of " + size + " bytes");
      }
      RecordBatch recordBatch = (RecordBatch) header.header(new RecordBatch());
      load(recordBatch, message.slice(bodyStart, header.bodyLength()));
    }
    return new ReadBatch(List.copyOf(root.getFieldVectors()), root.getRowCount());
  }

  /**
   * Returns the row count of a record batch message, or 0 for any other message. Validation is left
   * to {@link #decode}.
   */
  static long rows(ArrowBuf message) {
    long size = message.capacity();
    int prefix = size >= 8 && message.getInt(0) == CONTINUATION ? 8 : 4;
    int metadataBytes = size < prefix ? -1 : message.getInt(prefix - 4);
    if (metadataBytes < 4 || prefix + metadataBytes > size) {
      return 0;
    }
    Message header =
        Message.getRootAsMessage(
            message.nioBuffer(prefix, metadataBytes).order(ByteOrder.LITTLE_ENDIAN));
    return header.headerType() == MessageHeader.RecordBatch
        ? ((RecordBatch) header.header(new RecordBatch())).length()
        : 0;
  }

  private void load(RecordBatch recordBatch, ArrowBuf body) {
    if (recordBatch.nodesLength() != fieldCount) {
      throw ReadFailedException.malformed(
          "it has " + recordBatch.nodesLength() + " columns, but the plan has " + fieldCount);
    }
    // Retain an extra reference: deserialization releases one reference to the message body,
    // which shares its reference count with the message buffer.
    body.getReferenceManager().retain();
    try (ArrowRecordBatch batch = deserialize(recordBatch, body)) {
      loader.load(batch);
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
  }

  @Override
  public void close() {
    root.close();
  }
}
