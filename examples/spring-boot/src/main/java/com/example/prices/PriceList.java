package com.example.prices;

import io.ashlar.spring.RpcService;

@RpcService
class PriceList implements Prices {
  @Override
  public int cents(String item, int workMillis) {
    try {
      Thread.sleep(Math.min(workMillis, 10_000));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    return 100 * item.length();
  }
}
