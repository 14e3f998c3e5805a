package io.arrowraft.sql.mysql;

import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.mysql.wire.ClientSocket;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.session.SqlUser;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The server's side of the plugin {@code caching_sha2_password}.
 *
 * <p>The client first sends a digest of its password and the nonce, which the server can verify
 * only if it has verified that password before. Otherwise the server requests the password itself,
 * which TLS or the server's RSA key protects. An unknown user and a wrong password take the same
 * steps.
 */
final class Sha2Authentication {
  static final String PLUGIN = "caching_sha2_password";

  private static final int AUTH_SWITCH = 0xFE;
  private static final int MORE_DATA = 1;
  private static final int PUBLIC_KEY_REQUEST = 2;
  private static final int FAST_SUCCESS = 3;
  private static final int PASSWORD_REQUEST = 4;

  /** Sends the pending packets and receives the client's next one. */
  @FunctionalInterface
  interface Exchange {
    Payload next() throws IOException;
  }

  private final SqlAccounts accounts;
  private final PasswordKey key;
  private final ClientSocket socket;
  private final PacketWriter out;
  private final Exchange exchange;
  private final byte[] nonce;

  Sha2Authentication(
      ServerResources server,
      ClientSocket socket,
      PacketWriter out,
      Exchange exchange,
      byte[] nonce) {
    this.accounts = server.engine().accounts();
    this.key = server.passwordKey();
    this.socket = socket;
    this.out = out;
    this.exchange = exchange;
    this.nonce = nonce;
  }

  SqlUser run(Login login) throws IOException {
    byte[] proof = login.proof();
    if (!login.plugin().equals(PLUGIN)) {
      out.begin().int1(AUTH_SWITCH).ascii(PLUGIN).zeros(1).bytes(nonce).zeros(1).end();
      proof = exchange.next().rest();
    }
    InetAddress client = socket.address().getAddress();
    if (proof.length == 0 || (proof.length == 1 && proof[0] == 0)) {
      return accounts.authenticate(login.user(), "", client);
    }
    Optional<SqlUser> known = accounts.authenticateByScramble(login.user(), nonce, proof);
    if (known.isPresent()) {
      out.begin().int1(MORE_DATA).int1(FAST_SUCCESS).end();
      return known.get();
    }
    out.begin().int1(MORE_DATA).int1(PASSWORD_REQUEST).end();
    byte[] password = socket.isEncrypted() ? exchange.next().terminated() : encryptedPassword();
    return accounts.authenticate(login.user(), login.charset().decode(password), client);
  }

  /**
   * MariaDB's client does not encrypt the password if it prefers TLS, as it does by default, even
   * when the server offers none. That is harmless on loopback, and elsewhere the user must know.
   */
  private byte[] unencryptedPassword(byte[] message) {
    if (!socket.address().getAddress().isLoopbackAddress()) {
      throw SqlError.ACCESS_DENIED.exception(
          "Access denied: the client sent the password without encryption. Enable TLS on the"
              + " server, or run the mariadb client with --skip-ssl so that it uses RSA.");
    }
    return new Payload(message, message.length).terminated();
  }

  private byte[] encryptedPassword() throws IOException {
    byte[] message = exchange.next().rest();
    if (message.length == 1 && message[0] == PUBLIC_KEY_REQUEST) {
      out.begin().int1(MORE_DATA).ascii(key.publicPem()).end();
      message = exchange.next().rest();
    } else if (message.length != PasswordKey.MESSAGE_BYTES) {
      return unencryptedPassword(message);
    }
    byte[] password = key.decrypt(message);
    for (int i = 0; i < password.length; i++) {
      password[i] ^= nonce[i % nonce.length];
    }
    return new Payload(password, password.length).terminated();
  }
}
