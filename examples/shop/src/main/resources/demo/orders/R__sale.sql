-- These 100 phones come in addition to the stock of the catalog.
INSERT INTO sale VALUES ('phones', 1, 'Granite Phone', 100, 9900, 600) ON CONFLICT DO NOTHING;
INSERT INTO sale_unit (sale, number) SELECT 'phones', generate_series(1, 100) ON CONFLICT DO NOTHING;
