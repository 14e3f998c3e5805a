package io.arrowraft.sql.mysql;

import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.NumberedCollation;
import io.arrowraft.sql.mysql.wire.Payload;

/**
 * A request to log in: the response to the server's greeting, or {@code COM_CHANGE_USER}.
 *
 * @param proof the first message of the authentication plugin
 * @param database empty if the client selects none
 */
record Login(
    int capabilities,
    NumberedCollation collation,
    String user,
    byte[] proof,
    String database,
    String plugin) {
  private static final int RESERVED_BYTES = 23;

  /** Decodes a handshake response after its capability flags. */
  static Login ofHandshake(int capabilities, Payload in) {
    in.int4(); // The client's maximum packet size, which the client enforces itself.
    NumberedCollation collation = collationWithId(in.int1());
    ClientCharset charset = ClientCharset.named(collation.characterSet());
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
    return new Login(
        capabilities, collation, user, proof, database, charset.decode(in.terminated()));
  }

  /** The number 0 selects the server's default. */
  private static NumberedCollation collationWithId(int id) {
    return NumberedCollation.withId(id == 0 ? ClientCharset.UTF8.collation() : id)
        .orElseThrow(
            () ->
                SqlError.UNKNOWN_CHARACTER_SET.exception(
                    "The character set or collation with the id %d is not supported. Connect with utf8mb4 and its default collation, or with one that SHOW COLLATION lists.",
                    id));
  }

  ClientCharset charset() {
    return ClientCharset.named(collation.characterSet());
  }

  /** Decodes a {@code COM_CHANGE_USER} of the connection that made this request. */
  Login changeUser(Payload in) {
    byte[] name = in.terminated();
    byte[] newProof = in.bytes(in.int1());
    byte[] newDatabase = in.terminated();
    NumberedCollation newCollation = in.remaining() > 0 ? collationWithId(in.int2()) : collation;
    ClientCharset decoder = ClientCharset.named(newCollation.characterSet());
    return new Login(
        capabilities,
        newCollation,
        decoder.decode(name),
        newProof,
        decoder.decode(newDatabase),
        decoder.decode(in.terminated()));
  }
}
