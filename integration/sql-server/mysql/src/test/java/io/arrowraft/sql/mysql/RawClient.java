package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A client that sends arbitrary packets, for the cases that drivers do not produce. */
final class RawClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int BASIC_CAPABILITIES =
      Capability.PROTOCOL_41
          | Capability.SECURE_CONNECTION
          | Capability.PLUGIN_AUTH
          | Capability.CONNECT_WITH_DB;

  final Socket socket;
  final byte[] greeting;
  private final DataInputStream in;

  /** Connects, and reads the server's first packet. */
  RawClient(int port) throws IOException {
    socket = new Socket(MySqlFixture.HOST, port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    greeting = receive().rest();
  }

  /** Logs in as root, without {@code CLIENT_DEPRECATE_EOF}. */
  static RawClient root(int port, String namespace) throws IOException {
    RawClient client = new RawClient(port);
    client.send(1, login(0, 255, "root", new byte[0], namespace, Sha2Authentication.PLUGIN));
    assertThat(client.receiveSummary()).startsWith("OK");
    return client;
  }

  static PacketWriter packet() {
    return new PacketWriter((bytes, offset, length) -> {}).begin();
  }

  static byte[] login(
      int capabilities, int collation, String user, byte[] proof, String namespace, String plugin) {
    PacketWriter out = packet().int4(BASIC_CAPABILITIES | capabilities).int4(1 << 24);
    out.int1(collation).zeros(23).ascii(user).zeros(1).lengthEncoded(proof);
    return out.ascii(namespace).zeros(1).ascii(plugin).zeros(1).take();
  }

  static byte[] scramble(String password, byte[] nonce) throws NoSuchAlgorithmException {
    MessageDigest sha = MessageDigest.getInstance("SHA-256");
    byte[] first = sha.digest(password.getBytes(StandardCharsets.UTF_8));
    sha.update(sha.digest(first));
    byte[] mask = sha.digest(nonce);
    for (int i = 0; i < mask.length; i++) {
      mask[i] ^= first[i];
    }
    return mask;
  }

  static byte[] frame(int sequence, byte[] payload) {
    return packet().integer(payload.length, 3).int1(sequence).bytes(payload).take();
  }

  void send(int sequence, byte[] payload) throws IOException {
    socket.getOutputStream().write(frame(sequence, payload));
  }

  void send(PacketWriter command) throws IOException {
    send(0, command.take());
  }

  /** Sends a statement in which each character stands for one byte. */
  void sendQuery(String sql) throws IOException {
    send(packet().int1(ConnectionCommands.QUERY).bytes(sql.getBytes(StandardCharsets.ISO_8859_1)));
  }

  List<String> query(String sql) throws IOException {
    sendQuery(sql);
    return receiveResult();
  }

  /** Sends a command whose response is one packet. */
  String call(PacketWriter command) throws IOException {
    send(command);
    return receiveSummary();
  }

  /** Returns the id of a new prepared statement. */
  int prepare(String sql) throws IOException {
    send(packet().int1(ConnectionCommands.STMT_PREPARE).ascii(sql));
    Payload response = receive();
    assertThat(response.int1()).as(sql).isZero();
    int id = response.int4();
    for (int count : new int[] {response.int2(), response.int2()}) {
      for (int i = 0; count > 0 && i <= count; i++) {
        receive();
      }
    }
    return id;
  }

  Payload receive() throws IOException {
    byte[] payload = new byte[Integer.reverseBytes(in.readInt()) & 0xFF_FFFF];
    in.readFully(payload);
    return new Payload(payload, payload.length);
  }

  String receiveSummary() throws IOException {
    return summary(receive().rest());
  }

  /** Returns the rows, followed by the summary of the last packet. */
  List<String> receiveResult() throws IOException {
    byte[] first = receive().rest();
    if (first[0] <= 0) {
      return List.of(summary(first));
    }
    for (int i = 0; i <= first[0]; i++) {
      receive();
    }
    return receiveRows();
  }

  /** Returns text rows as their first value and binary rows in hexadecimal, and then a summary. */
  List<String> receiveRows() throws IOException {
    List<String> lines = new ArrayList<>();
    while (true) {
      byte[] packet = receive().rest();
      if ((packet[0] & 0xFF) >= 0xFE) {
        lines.add(summary(packet));
        return lines;
      }
      lines.add(
          packet[0] == 0
              ? HexFormat.of().formatHex(packet)
              : new String(
                  new Payload(packet, packet.length).lengthEncodedBytes(),
                  StandardCharsets.ISO_8859_1));
    }
  }

  /**
   * Describes a packet as {@code ERROR number}, or as {@code OK} or {@code EOF} with its status.
   */
  static String summary(byte[] packet) {
    Payload in = new Payload(packet, packet.length);
    int header = in.int1();
    if (header == 0xFF) {
      return "ERROR " + in.int2();
    }
    if (header == 0xFE) {
      in.int2();
      return "EOF " + in.int2();
    }
    assertThat(header).as("header of an OK packet").isZero();
    in.lengthEncoded();
    in.lengthEncoded();
    return "OK " + in.int2();
  }

  /** Discards the input until the server closes the connection, or fails after a timeout. */
  void awaitClosed() throws IOException {
    try {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      // The server closed the connection without reading all input.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
