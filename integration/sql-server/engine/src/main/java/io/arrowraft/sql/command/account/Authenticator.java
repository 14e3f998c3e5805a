package io.arrowraft.sql.command.account;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccount.PasswordHash;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.error.SqlError;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Hashes and verifies passwords. After the slow hash has confirmed a password, a fast digest of it
 * is kept in memory. The key of that digest is the salted hash, so a new password on any server
 * invalidates it.
 */
final class Authenticator {
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final int DIGESTS_MAX = 10_000;
  private static final Duration HASHING_WAIT_MAX = Duration.ofSeconds(10);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final AccountCache cache;
  private final int iterations;

  /** Takes the place of a missing hash, so that every failed login does the same work. */
  private final PasswordHash decoy;

  /** SHA256(SHA256(password)), as {@code caching_sha2_password} defines it. */
  private final Cache<PasswordHash, byte[]> digests =
      Caffeine.newBuilder().maximumSize(DIGESTS_MAX).build();

  /** Keeps failed logins from taking all processors from the statements. */
  private final Semaphore hashing =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 4), true);

  Authenticator(AccountCache cache, int iterations) {
    this.cache = cache;
    this.iterations = iterations;
    this.decoy = new PasswordHash(iterations, random(SALT_BYTES), random(HASH_BYTES));
  }

  static long newUserId() {
    return RANDOM.nextLong();
  }

  /** Returns empty for the empty password. */
  Optional<PasswordHash> hash(String password) {
    if (password.isEmpty()) {
      return Optional.empty();
    }
    Bytes salt = random(SALT_BYTES);
    byte[] hash = withPermit(() -> pbkdf2(password, salt, iterations));
    return Optional.of(new PasswordHash(iterations, salt, Bytes.wrap(hash)));
  }

  Optional<UserAccount> byPassword(String user, String password, InetAddress client) {
    UserAccount account = cache.users().get(user);
    if (password.isEmpty()) {
      return Optional.ofNullable(account)
          .filter(found -> found.password().isEmpty() && client.isLoopbackAddress());
    }
    PasswordHash expected = hashOf(account);
    byte[] digest = sha256(sha256(password.getBytes(StandardCharsets.UTF_8)));
    // When a pool opens many connections at once, only the first computes the slow hash.
    boolean valid =
        isKnown(expected, digest)
            || withPermit(() -> isKnown(expected, digest) || verify(expected, password, digest));
    return valid ? Optional.of(account) : Optional.empty();
  }

  private boolean isKnown(PasswordHash expected, byte[] digest) {
    return MessageDigest.isEqual(digest, digests.getIfPresent(expected));
  }

  private boolean verify(PasswordHash expected, String password, byte[] digest) {
    byte[] actual = pbkdf2(password, expected.salt(), expected.iterations());
    boolean valid = MessageDigest.isEqual(actual, expected.hash().unsafeArray());
    if (valid) {
      digests.put(expected, digest);
    }
    return valid;
  }

  /** Verifies SHA256(password) XOR SHA256(digest, nonce). */
  Optional<UserAccount> byScramble(String user, byte[] nonce, byte[] scramble) {
    if (scramble.length != HASH_BYTES) {
      return Optional.empty();
    }
    UserAccount account = cache.users().get(user);
    byte[] known = digests.getIfPresent(hashOf(account));
    byte[] candidate = sha256(known != null ? known : decoy.hash().unsafeArray(), nonce);
    for (int i = 0; i < candidate.length; i++) {
      candidate[i] ^= scramble[i];
    }
    return MessageDigest.isEqual(sha256(candidate), known)
        ? Optional.of(account)
        : Optional.empty();
  }

  private PasswordHash hashOf(UserAccount account) {
    return account == null ? decoy : account.password().orElse(decoy);
  }

  private <T> T withPermit(Supplier<T> work) {
    try {
      if (!hashing.tryAcquire(HASHING_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
        throw SqlError.TOO_MANY_CONNECTIONS.exception(
            "The server is busy verifying other passwords. Retry later.");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw SqlError.INTERRUPTED.exception("The password check was interrupted.");
    }
    try {
      return work.get();
    } finally {
      hashing.release();
    }
  }

  private static byte[] pbkdf2(String password, Bytes salt, int iterations) {
    PBEKeySpec key =
        new PBEKeySpec(password.toCharArray(), salt.unsafeArray(), iterations, 8 * HASH_BYTES);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("The JDK does not support PBKDF2", missing);
    }
  }

  private static byte[] sha256(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      Arrays.stream(parts).forEach(digest::update);
      return digest.digest();
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("The JDK does not support SHA-256", missing);
    }
  }

  private static Bytes random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
