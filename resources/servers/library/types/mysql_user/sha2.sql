-- Prints the hash of caching_sha2_password for @password in hex, with the rounds and the salt of the hash @model.
-- It is SHA-crypt with a salt of 20 bytes, which is more than crypt(3) takes.
SET @rounds = 1000 * CONV(CONVERT(SUBSTR(@model, 4, 3) USING ascii), 16, 10), @salt = SUBSTR(@model, 8, 20), @size = LENGTH(@password);
SET SESSION cte_max_recursion_depth = 4100000, max_execution_time = 0;
SET @other = UNHEX(SHA2(CONCAT(@password, @salt, @password), 256));
SET @bits = REPLACE(REPLACE(REVERSE(BIN(@size)), '1', 'x'), '0', 'y');
SET @first = UNHEX(SHA2(CONCAT(@password, @salt, LEFT(REPEAT(@other, @size), @size),
  UNHEX(REPLACE(REPLACE(@bits, 'x', HEX(@other)), 'y', HEX(@password)))), 256));
SET @p = LEFT(REPEAT(UNHEX(SHA2(REPEAT(@password, @size), 256)), @size), @size),
  @s = LEFT(UNHEX(SHA2(REPEAT(@salt, 16 + ASCII(@first)), 256)), 20);

WITH RECURSIVE rounds (i, digest) AS (
  SELECT 0, CAST(@first AS BINARY(32))
  UNION ALL
  SELECT i + 1, UNHEX(SHA2(CONCAT(IF(i % 2, @p, digest), IF(i % 3, @s, ''), IF(i % 7, @p, ''), IF(i % 2, digest, @p)), 256)) FROM rounds WHERE i < @rounds
), places (i) AS (
  SELECT 0 UNION ALL SELECT i + 1 FROM places WHERE i < 42
), digits AS (
  -- Three bytes in a shuffled order make four digits, the lowest first.
  SELECT places.i, IF(places.i < 40,
    ASCII(SUBSTR(digest, places.i DIV 4 * 21 % 30 + 1)) << 16 | ASCII(SUBSTR(digest, (places.i DIV 4 * 21 + 10) % 30 + 1)) << 8 |
      ASCII(SUBSTR(digest, (places.i DIV 4 * 21 + 20) % 30 + 1)),
    ASCII(SUBSTR(digest, 32)) << 8 | ASCII(SUBSTR(digest, 31))) >> 6 * (places.i % 4) & 63 AS digit
  FROM rounds, places WHERE rounds.i = @rounds
)
SELECT HEX(CONCAT(LEFT(@model, 27),
  GROUP_CONCAT(SUBSTR('./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz', digit + 1, 1) ORDER BY i SEPARATOR ''))) FROM digits;
