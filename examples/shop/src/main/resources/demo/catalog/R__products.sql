INSERT INTO product (id, name, description, category, price_cents, stock) VALUES
  (1, 'Granite Phone', 'A bright display, a battery for two days, and seven years of updates.', 'phones', 69900, 500),
  (2, 'Studio Headphones', 'Closed over-ear headphones with noise cancellation and a cable for long flights.', 'headphones', 19900, 500),
  (3, 'Slate Laptop 14', 'Light, silent, and opened with one screwdriver.', 'laptops', 119900, 200),
  (4, 'Quartz Watch', 'Shows the time for three weeks on one charge.', 'watches', 14900, 500),
  (5, 'Marble Camera', 'A pocket camera with a fast lens and real dials.', 'cameras', 84900, 100),
  (6, 'Boulder Speaker', 'Fills a room, and survives the rain.', 'speakers', 8900, 500),
  (7, 'Pebble Phone Mini', 'A phone for one hand.', 'phones', 39900, 500),
  (8, 'Basalt Laptop 16', 'Sixteen cores for builds that take a coffee break.', 'laptops', 219900, 0)
ON CONFLICT DO NOTHING;
