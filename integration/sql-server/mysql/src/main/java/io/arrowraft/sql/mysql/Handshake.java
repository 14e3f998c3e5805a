package io.arrowraft.sql.mysql;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.mysql.wire.ClientSocket;
import io.arrowraft.sql.mysql.wire.PacketReader;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.SystemVariable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;

/** The connection phase: the server's greeting, the optional switch to TLS, and authentication. */
final class Handshake {
  /** Leaves space for the connection attributes that drivers send. */
  private static final int PACKET_BYTES_MAX = 16 * 1_024;

  private static final int PROTOCOL_VERSION = 10;
  private static final int NONCE_BYTES = 20;
  private static final int NONCE_FIRST_PART_BYTES = 8;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ServerResources server;
  private final ClientSocket socket;
  private final PacketReader in;
  private final PacketWriter out;
  private final byte[] nonce = new byte[NONCE_BYTES];

  Handshake(ServerResources server, ClientSocket socket, PacketReader in, PacketWriter out) {
    this.server = server;
    this.socket = socket;
    this.in = in;
    this.out = out;
    // Some clients treat the nonce as a terminated ASCII string.
    for (int i = 0; i < nonce.length; i++) {
      nonce[i] = (byte) RANDOM.nextInt('%', '~' + 1);
    }
  }

  /** Sends the greeting, and returns the client's request to log in. */
  Login greet(long connectionId) throws IOException {
    int offered = Capability.OFFERED | (server.certificate().isPresent() ? Capability.SSL : 0);
    out.begin()
        .int1(PROTOCOL_VERSION)
        .ascii((String) SystemVariable.VERSION.initial(server.settings()))
        .zeros(1)
        .integer(connectionId, 4)
        .bytes(Arrays.copyOf(nonce, NONCE_FIRST_PART_BYTES))
        .zeros(1)
        .int2(offered)
        .int1(ClientCharset.UTF8.collation())
        .int2(Responses.AUTOCOMMIT)
        .int2(offered >>> 16)
        .int1(NONCE_BYTES + 1)
        .zeros(10)
        .bytes(Arrays.copyOfRange(nonce, NONCE_FIRST_PART_BYTES, NONCE_BYTES))
        .zeros(1)
        .ascii(Sha2Authentication.PLUGIN)
        .zeros(1)
        .end();
    Payload response = exchange();
    int requested = response.int4();
    if (Capability.has(requested, Capability.SSL)) {
      startTls();
      response = exchange();
      requested = response.int4();
    }
    requireSupported(requested);
    return Login.ofHandshake(requested & offered, response);
  }

  private void startTls() throws IOException {
    if (server.certificate().isEmpty()) {
      throw SqlError.BAD_HANDSHAKE.exception(
          "The client requests TLS, but the server has no certificate. Set %s and %s.",
          SqlSettings.TLS_CERT_PATH, SqlSettings.TLS_KEY_PATH);
    }
    socket.startTls(server.certificate().get().context());
  }

  private void requireSupported(int requested) {
    int required = Capability.PROTOCOL_41 | Capability.PLUGIN_AUTH;
    if ((requested & required) != required) {
      throw SqlError.UNSUPPORTED_CLIENT.exception(
          "The client does not support %s. Use a driver for MySQL 8.", Sha2Authentication.PLUGIN);
    }
    if (server.settings().get(SqlSettings.REQUIRE_SECURE_TRANSPORT) && !socket.isEncrypted()) {
      throw SqlError.INSECURE_TRANSPORT.exception(
          "The server accepts only connections with TLS. Enable it in the client, for example with"
              + " sslMode=VERIFY_IDENTITY.");
    }
  }

  /** Verifies the password of a login. The caller sends the final OK packet. */
  SqlUser authenticate(Login login) throws IOException {
    return new Sha2Authentication(server, socket, out, this::exchange, nonce).run(login);
  }

  private Payload exchange() throws IOException {
    out.flush();
    try {
      return in.read(out.nextSequence(), PACKET_BYTES_MAX);
    } finally {
      out.setSequence(in.nextSequence());
    }
  }
}
