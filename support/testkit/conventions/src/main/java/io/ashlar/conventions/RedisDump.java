package io.ashlar.conventions;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The strings, hashes and sorted sets of a Redis server as commands, for a {@link FormatSample}.
 * Unlike Redis's own dumps, these load into any version, and their times to live restart.
 */
public final class RedisDump {
  private static final String SCRIPT =
      """
      local lines = {}
      local function escape(character) return ('\\\\x%02x'):format(character:byte()) end
      local function add(command, ...)
        for _, word in ipairs({...}) do
          command = command .. ' "' .. word:gsub('[^%w :/{}._-]', escape) .. '"'
        end
        lines[#lines + 1] = command .. '\\n'
      end
      for _, key in ipairs(redis.call('KEYS', '*')) do
        local kind = redis.call('TYPE', key).ok
        if kind == 'hash' then
          add('HSET', key, unpack(redis.call('HGETALL', key)))
        elseif kind == 'zset' then
          for _, member in ipairs(redis.call('ZRANGE', key, 0, -1)) do
            add('ZADD', key, redis.call('ZSCORE', key, member), member)
          end
        else
          add('SET', key, redis.call('GET', key))
        end
        local millis = redis.call('PTTL', key)
        if millis > 0 then add('PEXPIRE', key, ('%.0f'):format(millis)) end
      end
      return table.concat(lines)
      """;

  private RedisDump() {}

  /** Writes the keys of the server at a loopback port to a file. */
  public static void write(int port, Path file) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      BufferedReader replies = repliesOf(socket);
      send(socket, "*3\r\n$4\r\nEVAL\r\n$" + SCRIPT.length() + "\r\n" + SCRIPT + "\r\n$1\r\n0");
      requireSuccess(replies.readLine());
      List<String> commands = replies.lines().takeWhile(line -> !line.isEmpty()).toList();
      Files.write(file, commands);
    }
  }

  /** Adds the keys of a file to the server at a loopback port. */
  public static void restore(Path file, int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      BufferedReader replies = repliesOf(socket);
      for (String command : Files.readAllLines(file)) {
        send(socket, command);
        requireSuccess(replies.readLine());
      }
    }
  }

  private static BufferedReader repliesOf(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
  }

  private static void send(Socket socket, String command) throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(US_ASCII));
  }

  private static void requireSuccess(String reply) throws IOException {
    if (reply.startsWith("-")) {
      throw new IOException("Redis has rejected a command: " + reply);
    }
  }
}
