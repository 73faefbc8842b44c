package io.ashlar.capacity.examples;

// snippet: estimate
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Traffic;

class Estimate {
  public static void main(String[] arguments) {
    Rate peak = Traffic.peak(1_000_000, 20, 3); // users, requests a day, peak over average
    System.out.println(peak); // 694.44/s
    System.out.println(Fleet.servers(peak, Rate.perSecond(100)) + " servers"); // 7 servers
  }
}
// end
