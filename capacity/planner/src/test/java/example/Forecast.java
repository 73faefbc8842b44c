package example;

// snippet: forecast
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.planner.CapacityModel;

class Forecast {
  public static void main(String[] arguments) {
    CapacityModel model = CapacityModel.named("microblog").with("image_size", "150 KB to 300 KB");
    System.out.println(model.range("storage")); // 31.4 PB (20.8 to 46.6)
    System.out.println(model.limits().get(0).date(Percent.of(50)).orElseThrow()); // 2029-06
  }
}
// end
