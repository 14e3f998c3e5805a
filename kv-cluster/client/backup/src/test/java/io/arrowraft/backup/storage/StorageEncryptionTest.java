package io.arrowraft.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageEncryptionTest {
  private static final int SEGMENT = 64 << 10;

  @TempDir Path root;
  @TempDir Path keys;

  private Optional<Path> key(String digit) throws IOException {
    return Optional.of(Files.writeString(keys.resolve(digit), digit.repeat(64) + "\n"));
  }

  private BackupStorage open(Optional<Path> key) throws IOException {
    return StorageEncryption.openForWriting(StorageAddress.of(root), key);
  }

  private static byte[] text(int length) {
    return Arrays.copyOf("secret".repeat(length).getBytes(StandardCharsets.UTF_8), length);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 6, SEGMENT - 57, SEGMENT - 56, SEGMENT - 55, 2 * SEGMENT - 72, 200_000})
  void readsAndListsThePlaintextButDoesNotStoreIt(int length) throws IOException {
    open(key("a")).write("folder/file", text(length));

    BackupStorage storage = open(key("a"));
    assertThat(storage.read("folder/file").orElseThrow()).isEqualTo(text(length));
    assertThat(storage.list(""))
        .containsExactly(new BackupStorage.StoredFile("folder/file", length));
    assertThat(Files.readString(root.resolve("folder/file"), StandardCharsets.ISO_8859_1))
        .doesNotContain("secret");
  }

  @Test
  void rejectsAWrongMissingOrMalformedKey() throws IOException {
    open(key("a"));

    assertThatThrownBy(() -> open(key("b"))).hasMessageContaining("does not decrypt");
    assertThatThrownBy(() -> open(Optional.empty())).hasMessageContaining("--key-file");
    assertThatThrownBy(() -> open(key("x")))
        .hasMessageContaining("64 hexadecimal digits")
        .hasMessageNotContaining("x".repeat(64));
  }

  @Test
  void rejectsAKeyForUnencryptedFiles() throws IOException {
    open(Optional.empty()).write("file", text(6));

    assertThatThrownBy(() -> open(key("a"))).hasMessageContaining("is not encrypted");
  }

  @Test
  void detectsTruncatedAndRenamedFiles() throws IOException {
    BackupStorage storage = open(key("a"));
    storage.write("file", text(3 * SEGMENT));
    byte[] stored = Files.readAllBytes(root.resolve("file"));
    Files.write(root.resolve("renamed"), stored);

    assertThatThrownBy(() -> storage.read("renamed")).isInstanceOf(CorruptFileException.class);
    for (int length : new int[] {stored.length - 1, 2 * SEGMENT, SEGMENT + 16, 56, 10, 0}) {
      Files.write(root.resolve("file"), Arrays.copyOf(stored, length));
      assertThatThrownBy(() -> storage.read("file"), "%d bytes", length)
          .isInstanceOf(CorruptFileException.class);
    }
  }

  @Test
  void addressesAndTheirErrorsOmitSecrets() throws IOException {
    S3Options options =
        new S3Options("", "", false, Optional.of(new S3Options.Credentials("id", "hunter2", "")));

    assertThat(options.toString()).doesNotContain("hunter2");
    assertThat(open(key("a")).address()).hasToString(root.toString());
    assertThatThrownBy(() -> StorageAddress.of("s3://id:hunter2@bucket/x", options))
        .hasMessageContaining("without credentials")
        .hasMessageNotContaining("hunter2");
  }
}
