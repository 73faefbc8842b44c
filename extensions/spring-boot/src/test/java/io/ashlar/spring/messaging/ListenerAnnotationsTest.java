package io.ashlar.spring.messaging;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.spring.Guarded;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

class ListenerAnnotationsTest {
  interface Unsupported {
    @Async
    void asynchronous();

    @Guarded("stock")
    void guarded();

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void separate();

    @Transactional(readOnly = true)
    void readOnly();

    @Transactional(timeout = 5)
    void timeout();

    @Transactional("other")
    void otherManager();

    @Transactional(noRollbackFor = IllegalStateException.class)
    void noRollback();
  }

  @Test
  void annotationThatCannotBeHonoredIsRejectedWithItsMethod() {
    for (Method method : Unsupported.class.getMethods()) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ListenerAnnotations.isolationOf(method, Unsupported.class))
          .withMessageContainingAll(method.toString(), "cannot honor");
    }
  }
}
