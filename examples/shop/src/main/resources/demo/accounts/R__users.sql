-- The passwords are ann-password and admin-password.
INSERT INTO account VALUES
  ('ann@shop.example', 'Ann', '$2a$04$NuwiMzhsIXbulsfHUcilS.o8/uafGdWNiVwf1vpu06ulSZRzA/QdG', false, false),
  ('admin@shop.example', 'Admin', '$2a$04$19Jr.x1rjOA3dKBK94sg2e6kusJJbZMSoOo0rtSem7IUsQtujVkfa', true, false)
ON CONFLICT DO NOTHING;
