package io.arrowraft.backup.format;

import io.arrowraft.backup.storage.BackupStorage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import org.apache.parquet.io.DelegatingSeekableInputStream;
import org.apache.parquet.io.InputFile;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.SeekableInputStream;

/** Adapts the files of a backup storage to Parquet's file interfaces. */
final class ParquetStreams {
  private ParquetStreams() {}

  static InputFile input(BackupStorage storage, String file) {
    return new InputFile() {
      @Override
      public long getLength() throws IOException {
        try (SeekableByteChannel channel = storage.openChannel(file)) {
          return channel.size();
        }
      }

      @Override
      public SeekableInputStream newStream() throws IOException {
        SeekableByteChannel channel = storage.openChannel(file);
        return new DelegatingSeekableInputStream(Channels.newInputStream(channel)) {
          @Override
          public long getPos() throws IOException {
            return channel.position();
          }

          @Override
          public void seek(long position) throws IOException {
            channel.position(position);
          }
        };
      }
    };
  }

  static OutputFile output(OutputStream target) {
    return new OutputFile() {
      @Override
      public PositionOutputStream create(long blockBytes) {
        return new Counting(new BufferedOutputStream(target));
      }

      @Override
      public PositionOutputStream createOrOverwrite(long blockBytes) {
        return create(blockBytes);
      }

      @Override
      public boolean supportsBlockSize() {
        return false;
      }

      @Override
      public long defaultBlockSize() {
        return -1;
      }
    };
  }

  private static final class Counting extends PositionOutputStream {
    private final OutputStream out;
    private long position;

    Counting(OutputStream out) {
      this.out = out;
    }

    @Override
    public long getPos() {
      return position;
    }

    @Override
    public void write(int value) throws IOException {
      out.write(value);
      position++;
    }

    @Override
    public void write(byte[] values, int offset, int count) throws IOException {
      out.write(values, offset, count);
      position += count;
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
