package io.ashlar.rpc.grpc.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.ashlar.network.bytes.ByteOutput;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldWriterTest {
  /** At these lengths, the prefix of the inner or of the outer value needs another byte. */
  @ParameterizedTest
  @ValueSource(ints = {0, 126, 127, 128, 16_381, 16_382, 16_383, 16_384, 1 << 21})
  void protobufReadsNestedValuesOfAnyLength(int length) throws IOException {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    FieldWriter raw = (value, target, _) -> target.writeBytes((byte[]) value, 0, length);
    ByteOutput out = new ByteOutput(1);
    out.writeByte(7);

    raw.delimited().delimited().write(content, out, 0);

    CodedInputStream outer = CodedInputStream.newInstance(out.toByteArray());
    assertThat(outer.readRawByte()).isEqualTo((byte) 7);
    CodedInputStream inner = outer.readBytes().newCodedInput();
    assertThat(inner.readByteArray()).isEqualTo(content);
    assertThat(inner.isAtEnd() && outer.isAtEnd()).isTrue();
  }
}
