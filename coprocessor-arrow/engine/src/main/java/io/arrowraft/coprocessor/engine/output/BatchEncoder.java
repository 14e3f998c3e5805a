package io.arrowraft.coprocessor.engine.output;

import com.google.flatbuffers.FlatBufferBuilder;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.output.FieldBuffers.Segment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.DictionaryBatch;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Encodes record batches as encapsulated Arrow IPC messages: a continuation marker, the metadata
 * length, the metadata, and the column buffers, each aligned to 8 bytes. One Arrow buffer is reused
 * for all messages.
 */
public final class BatchEncoder implements AutoCloseable {
  private static final int ALIGNMENT = 8;
  private static final int CONTINUATION = -1;
  private static final int PREFIX_BYTES = 8;
  private static final int NO_DICTIONARY = -1;

  /**
   * Maximum message size. It is below the client's limit of 64 MiB, above which the client treats
   * the stream as broken.
   */
  static final int MESSAGE_BYTES_MAX = 60 << 20;

  private final BufferAllocator allocator;
  private final MemoryBudget budget;
  private ArrowBuf target;

  public BatchEncoder(BufferAllocator allocator, MemoryBudget budget) {
    this.allocator = allocator;
    this.budget = budget;
  }

  /** One IPC message, before it is copied into the buffer. */
  private record Part(ByteBuffer metadata, List<Segment> body, long bodyBytes) {
    int metadataBytes() {
      return (int) aligned(metadata.remaining());
    }
  }

  /**
   * Encodes a batch of {@code rows} rows, preceded by its dictionaries. The next call overwrites
   * the returned buffer.
   *
   * @param dictionaries by the index of their column, which is also their Arrow dictionary id
   */
  ByteBuffer encode(
      SortedMap<Integer, FieldBuffers> dictionaries, List<FieldBuffers> fields, int rows) {
    List<Part> parts = new ArrayList<>();
    dictionaries.forEach((id, values) -> parts.add(part(List.of(values), values.length(), id)));
    parts.add(part(fields, rows, NO_DICTIONARY));
    long total = 0;
    for (Part part : parts) {
      total += PREFIX_BYTES + part.metadataBytes() + part.bodyBytes();
    }
    if (total > MESSAGE_BYTES_MAX) {
      throw MemoryLimitExceeded.ofResult(total, MESSAGE_BYTES_MAX);
    }
    ByteBuffer message = reserve((int) total);
    for (Part part : parts) {
      message.putInt(CONTINUATION).putInt(part.metadataBytes()).put(part.metadata());
      pad(message);
      for (Segment segment : part.body()) {
        message.put(segment.bytes(), 0, segment.length());
        pad(message);
      }
    }
    return message.flip();
  }

  private static long aligned(long bytes) {
    return (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  private static void pad(ByteBuffer message) {
    while (message.position() % ALIGNMENT != 0) {
      message.put((byte) 0);
    }
  }

  private static Part part(List<FieldBuffers> fields, int rows, int dictionaryId) {
    List<Segment> body = new ArrayList<>();
    fields.forEach(field -> body.addAll(field.segments()));
    long bodyBytes = 0;
    for (Segment segment : body) {
      bodyBytes += aligned(segment.length());
    }
    FlatBufferBuilder builder = new FlatBufferBuilder(512);
    // Vectors of structs are written back to front.
    RecordBatch.startBuffersVector(builder, body.size());
    long end = bodyBytes;
    for (int i = body.size() - 1; i >= 0; i--) {
      end -= aligned(body.get(i).length());
      Buffer.createBuffer(builder, end, body.get(i).length());
    }
    int buffers = builder.endVector();
    RecordBatch.startNodesVector(builder, fields.size());
    for (int i = fields.size() - 1; i >= 0; i--) {
      FieldNode.createFieldNode(builder, fields.get(i).length(), fields.get(i).nullCount());
    }
    int nodes = builder.endVector();
    RecordBatch.startRecordBatch(builder);
    RecordBatch.addLength(builder, rows);
    RecordBatch.addNodes(builder, nodes);
    RecordBatch.addBuffers(builder, buffers);
    int batch = RecordBatch.endRecordBatch(builder);
    boolean isDictionary = dictionaryId != NO_DICTIONARY;
    if (isDictionary) {
      batch = DictionaryBatch.createDictionaryBatch(builder, dictionaryId, batch, false);
    }
    Message.startMessage(builder);
    Message.addHeaderType(
        builder, isDictionary ? MessageHeader.DictionaryBatch : MessageHeader.RecordBatch);
    Message.addHeader(builder, batch);
    Message.addVersion(builder, MetadataVersion.V5);
    Message.addBodyLength(builder, bodyBytes);
    builder.finish(Message.endMessage(builder));
    return new Part(builder.dataBuffer(), body, bodyBytes);
  }

  private ByteBuffer reserve(int bytes) {
    if (target == null || target.capacity() < bytes) {
      close();
      long rounded = allocator.getRoundingPolicy().getRoundedSize(bytes);
      budget.reserve(rounded);
      try {
        target = allocator.buffer(rounded);
      } catch (RuntimeException failure) {
        budget.release(rounded);
        throw failure;
      }
    }
    return target.nioBuffer(0, bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void close() {
    if (target != null) {
      budget.release(target.capacity());
      target.close();
      target = null;
    }
  }
}
