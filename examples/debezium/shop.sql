CREATE TABLE orders (id integer PRIMARY KEY, item text NOT NULL, quantity integer NOT NULL);
INSERT INTO orders VALUES (1, 'tea', 2);
