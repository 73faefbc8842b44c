package io.ashlar.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainHttpTest {
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new PlainHttp(request -> request.remaining() < 8 ? null : "200".getBytes(UTF_8)));

  @ParameterizedTest
  @ValueSource(strings = {"GET ", "HEAD"})
  void answersARequestThatArrivesInPiecesAndPassesNothingOn(String start) {
    channel.writeInbound(Unpooled.copiedBuffer(start, UTF_8));
    assertThat(channel.outboundMessages()).isEmpty();

    channel.writeInbound(Unpooled.copiedBuffer("/health", UTF_8));

    assertThat(channel.<ByteBuf>readOutbound().toString(UTF_8)).isEqualTo("200");
    assertThat(channel.inboundMessages()).isEmpty();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void leavesATlsHandshakeAlone() {
    channel.writeInbound(
        Unpooled.wrappedBuffer(new byte[] {22}), Unpooled.wrappedBuffer(new byte[] {'G'}));

    assertThat(channel.inboundMessages()).hasSize(2);
    channel.finishAndReleaseAll();
  }
}
