package io.ashlar.benchmarks.codec;

import java.util.List;
import org.apache.fory.Fory;
import org.apache.fory.config.Language;
import org.apache.fory.logging.LoggerFactory;

/** Apache Fory with registered classes. Unlike the others, it generates bytecode for each class. */
final class ForyCodec implements ValueCodec {
  private final Fory fory;

  ForyCodec() {
    LoggerFactory.disableLogging();
    fory = Fory.builder().withLanguage(Language.JAVA).build();
    for (Class<?> type :
        List.of(
            Sample.Attachment.class,
            Sample.Order.class,
            Sample.Line.class,
            Sample.Customers.class,
            Customer.class)) {
      fory.register(type);
    }
  }

  @Override
  public byte[] encode(Object value) {
    return fory.serialize(value);
  }

  @Override
  public Object decode(byte[] bytes) {
    return fory.deserialize(bytes);
  }
}
