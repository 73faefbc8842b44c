package example;

// snippet: program
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public class Orders {
  public static void main(String[] args) {
    Logger log = LoggerFactory.getLogger("shop.Orders");
    log.atInfo().addKeyValue("cents", 1_900).addKeyValue("cardToken", "tok_1").log("Order placed");
  }
}
// end
