package io.arrowraft.backup.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads one object. After a seek or a broken connection, it requests the rest of the same version
 * of the object.
 */
final class S3Download implements ReadOnlyChannel {
  private static final int ATTEMPTS = 3;

  private final S3Storage storage;
  private final String name;
  private final long size;
  private final String tag;
  private final byte[] chunk = new byte[32 << 10];
  private long position;
  private boolean open = true;

  /** The response that continues at {@link #position}, or null. */
  private ResponseInputStream<GetObjectResponse> body;

  S3Download(S3Storage storage, String name) throws IOException {
    this.storage = storage;
    this.name = name;
    this.body =
        storage.call(
            "read",
            name,
            s3 -> s3.getObject(get -> get.bucket(storage.bucket()).key(storage.key(name))));
    this.size = body.response().contentLength();
    this.tag = body.response().eTag();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!open) {
      throw new ClosedChannelException();
    }
    if (position >= size) {
      return -1;
    }
    for (int attempt = 1; ; attempt++) {
      if (body == null) {
        body = requestRest();
      }
      try {
        int count = body.read(chunk, 0, Math.min(chunk.length, target.remaining()));
        if (count < 0) {
          throw new EOFException("the connection was closed");
        }
        target.put(chunk, 0, count);
        position += count;
        return count;
      } catch (IOException broken) {
        disconnect();
        if (attempt == ATTEMPTS) {
          throw new IOException(
              "Cannot read " + storage.describe(name) + ": " + broken.getMessage(), broken);
        }
      }
    }
  }

  private ResponseInputStream<GetObjectResponse> requestRest() throws IOException {
    return storage.call(
        "read",
        name,
        s3 ->
            s3.getObject(
                get ->
                    get.bucket(storage.bucket())
                        .key(storage.key(name))
                        .range("bytes=" + position + "-")
                        .ifMatch(tag)));
  }

  private void disconnect() throws IOException {
    ResponseInputStream<GetObjectResponse> last = body;
    body = null;
    if (last != null) {
      last.close();
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long next) throws IOException {
    if (next != position) {
      disconnect();
      position = next;
    }
    return this;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() throws IOException {
    open = false;
    disconnect();
  }
}
