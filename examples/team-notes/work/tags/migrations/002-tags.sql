CREATE FUNCTION tags_in(note text) RETURNS text[] LANGUAGE sql IMMUTABLE AS $$
  SELECT ARRAY(SELECT DISTINCT lower(word[1]) FROM regexp_matches(note, '#(\w+)', 'g') AS word ORDER BY 1)
$$;
ALTER TABLE notes ADD tags text[] NOT NULL DEFAULT '{}';
