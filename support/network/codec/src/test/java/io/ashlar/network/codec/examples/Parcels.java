package io.ashlar.network.codec.examples;

// snippet: complete program
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;

class Parcels {
  record Parcel(String address, int grams) {}

  public static void main(String[] arguments) {
    Format<Parcel> format = CompactCodec.ofDefaults().format(Parcel.class);
    byte[] bytes = format.encode(new Parcel("Oslo", 500));
    System.out.println(format.decode(bytes)); // Parcel[address=Oslo, grams=500]
  }
}
// end
