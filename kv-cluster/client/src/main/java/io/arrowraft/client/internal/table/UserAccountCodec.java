package io.arrowraft.client.internal.table;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Serializes a user as a version byte, its id, the kind and fields of its password hash, and its
 * grants. The name is in the key.
 */
final class UserAccountCodec {
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;
  private static final int NO_PASSWORD = 0;
  private static final int PBKDF2_SHA256 = 1;

  private UserAccountCodec() {}

  static Bytes encode(UserAccount user) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeLong(user.id());
      out.writeByte(user.password().isPresent() ? PBKDF2_SHA256 : NO_PASSWORD);
      if (user.password().isPresent()) {
        UserAccount.PasswordHash password = user.password().get();
        out.writeInt(password.iterations());
        write(out, password.salt());
        write(out, password.hash());
      }
      out.writeInt(user.grants().size());
      for (UserAccount.Grant grant : user.grants()) {
        out.writeUTF(grant.namespace());
        out.writeUTF(grant.table());
        out.writeUTF(grant.privilege());
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    if (bytes.size() > BYTES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The grants of user %s have %d bytes, but the limit is %d. Grant privileges on namespaces instead of tables."
              .formatted(user.name(), bytes.size(), BYTES_MAX));
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static void write(DataOutputStream out, Bytes value) throws IOException {
    out.writeShort(value.length());
    out.write(value.unsafeArray());
  }

  static UserAccount decode(String name, Bytes stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.unsafeArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new IOException("unsupported format version " + version);
      }
      long id = in.readLong();
      Optional<UserAccount.PasswordHash> password =
          switch (in.readUnsignedByte()) {
            case NO_PASSWORD -> Optional.empty();
            case PBKDF2_SHA256 ->
                Optional.of(new UserAccount.PasswordHash(in.readInt(), read(in), read(in)));
            default -> throw new IOException("unsupported kind of password hash");
          };
      Set<UserAccount.Grant> grants = new TreeSet<>();
      for (int left = in.readInt(); left > 0; left--) {
        grants.add(new UserAccount.Grant(in.readUTF(), in.readUTF(), in.readUTF()));
      }
      return new UserAccount(name, id, password, grants);
    } catch (IOException corruption) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "The stored record of user " + name + " is corrupt: " + corruption,
          corruption);
    }
  }

  private static Bytes read(DataInputStream in) throws IOException {
    return Bytes.wrap(in.readNBytes(in.readUnsignedShort()));
  }
}
