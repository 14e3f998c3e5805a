package io.arrowraft.sql.mysql;

import io.arrowraft.sql.error.SqlError;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import javax.crypto.Cipher;

/**
 * The RSA key with which clients without TLS encrypt their passwords. It exists only in memory.
 * Thread-safe.
 */
final class PasswordKey {
  private static final int BITS = 2_048;
  static final int MESSAGE_BYTES = BITS / 8;
  private static final int PEM_LINE_LENGTH = 64;

  /** Generating a key can take seconds, so all servers of a process use the same one. */
  static final PasswordKey OF_PROCESS = new PasswordKey();

  private final KeyPair pair;

  private PasswordKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(BITS);
      pair = generator.generateKeyPair();
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("Every JDK supports RSA", impossible);
    }
  }

  String publicPem() {
    return "-----BEGIN PUBLIC KEY-----\n"
        + Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'})
            .encodeToString(pair.getPublic().getEncoded())
        + "\n-----END PUBLIC KEY-----\n";
  }

  byte[] decrypt(byte[] message) {
    try {
      Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
      cipher.init(Cipher.DECRYPT_MODE, pair.getPrivate());
      return cipher.doFinal(message);
    } catch (GeneralSecurityException invalid) {
      // The reason is not reported, because it would help to attack the padding.
      throw SqlError.ACCESS_DENIED.exception(
          "Access denied: the password was not encrypted with this server's public key. Use TLS,"
              + " or let the client retrieve the key.");
    }
  }
}
