package io.arrowraft.sql.mysql;

import io.arrowraft.sql.command.load.ClientFiles;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.mysql.wire.ClientSocket;
import io.arrowraft.sql.mysql.wire.PacketReader;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The exchange of {@code LOAD DATA LOCAL}: the server sends the name of a file, and the client
 * sends its content, followed by an empty packet.
 */
record LocalFiles(ClientSocket socket, PacketReader in, PacketWriter out, int packetBytesMax)
    implements ClientFiles {
  private static final int REQUEST = 0xFB;

  @Override
  public Transfer open(String name) {
    socket.beginUpload();
    try {
      out.begin().int1(REQUEST).bytes(name.getBytes(StandardCharsets.UTF_8)).end();
      out.flush();
    } catch (IOException failure) {
      throw broken(failure);
    }
    return new Transfer() {
      private boolean ended;

      @Override
      public byte[] next() {
        byte[] chunk = new byte[0];
        if (!ended) {
          ended = true;
          chunk = read();
          ended = chunk.length == 0;
        }
        return chunk;
      }

      /** The client reads the response only after it has sent the whole file. */
      @Override
      public void close() {
        while (!ended) {
          next();
        }
        socket.beginCommand();
      }
    };
  }

  private byte[] read() {
    try {
      byte[] chunk = in.read(out.nextSequence(), packetBytesMax).rest();
      out.setSequence(in.nextSequence());
      return chunk;
    } catch (IOException | SqlException failure) {
      throw broken(failure);
    }
  }

  /** The rest of the file must not be read as commands. */
  private SqlException broken(Exception failure) {
    socket.close();
    return new SqlException(
        SqlError.SESSION_CLOSED,
        "The transfer of the file failed: " + failure.getMessage(),
        failure);
  }
}
