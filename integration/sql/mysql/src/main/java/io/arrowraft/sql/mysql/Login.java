package io.arrowraft.sql.mysql;

import io.arrowraft.sql.mysql.value.ClientCharset;
import io.arrowraft.sql.mysql.wire.Payload;

/**
 * A request to log in: the response to the server's greeting, or {@code COM_CHANGE_USER}.
 *
 * @param proof the first message of the authentication plugin
 * @param database empty if the client selects none
 */
record Login(
    int capabilities,
    ClientCharset charset,
    String user,
    byte[] proof,
    String database,
    String plugin) {
  private static final int RESERVED_BYTES = 23;

  /** Decodes a handshake response after its capability flags. */
  static Login ofHandshake(int capabilities, Payload in) {
    in.int4(); // The client's maximum packet size, which the client enforces itself.
    ClientCharset charset = ClientCharset.ofCollation(in.int1());
    in.skip(RESERVED_BYTES);
    String user = charset.decode(in.terminated());
    byte[] proof =
        Capability.has(capabilities, Capability.PLUGIN_AUTH_LENENC_DATA)
            ? in.lengthEncodedBytes()
            : in.bytes(in.int1());
    String database =
        Capability.has(capabilities, Capability.CONNECT_WITH_DB)
            ? charset.decode(in.terminated())
            : "";
    return new Login(capabilities, charset, user, proof, database, charset.decode(in.terminated()));
  }

  /** Decodes a {@code COM_CHANGE_USER} of the connection that made this request. */
  Login changeUser(Payload in) {
    byte[] name = in.terminated();
    byte[] newProof = in.bytes(in.int1());
    byte[] newDatabase = in.terminated();
    ClientCharset decoder = in.remaining() > 0 ? ClientCharset.ofCollation(in.int2()) : charset;
    return new Login(
        capabilities,
        decoder,
        decoder.decode(name),
        newProof,
        decoder.decode(newDatabase),
        decoder.decode(in.terminated()));
  }
}
