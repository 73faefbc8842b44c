package io.ashlar.benchmarks.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;

/** Kryo with registered classes and reused buffers, as its documentation recommends. */
final class KryoCodec implements ValueCodec {
  private final Class<?> type;
  private final Kryo kryo = new Kryo();
  private final Output output = new Output(4_096, -1);
  private final Input input = new Input();

  KryoCodec(Class<?> type) {
    this.type = type;
    List.of(type, byte[].class, ArrayList.class, Sample.Line.class, Customer.class)
        .forEach(kryo::register);
  }

  @Override
  public byte[] encode(Object value) {
    output.reset();
    kryo.writeObject(output, value);
    return output.toBytes();
  }

  @Override
  public Object decode(byte[] bytes) {
    input.setBuffer(bytes);
    return kryo.readObject(input, type);
  }
}
