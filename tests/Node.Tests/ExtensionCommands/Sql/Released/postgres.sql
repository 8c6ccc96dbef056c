SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
COMMENT ON SCHEMA public IS '';
CREATE FUNCTION public.hhs_key() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    begin
        if to_jsonb(new)->>tg_argv[0] is null then
            new := jsonb_populate_record(new, jsonb_build_object(tg_argv[0], left(replace(gen_random_uuid()::text, '-', ''), 16)));
        end if;
        return new;
    end $$;
CREATE FUNCTION public.hhs_note() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO '$user', 'public'
    AS $$
    declare
        was jsonb := case when tg_op = 'INSERT' then '{}' else to_jsonb(old) end;
        now jsonb := case when tg_op = 'DELETE' then '{}' else to_jsonb(new) end;
        edit bigint;
    begin
        if was = now then return null; end if;
        insert into hhs_edits (source, what, key)
            values (tg_table_name, lower(tg_op), coalesce(now->>tg_argv[0], was->>tg_argv[0])) returning number into edit;
        insert into hhs_cells select edit, c.key, c.value from jsonb_each(now) c
            where c.key <> tg_argv[0] and c.key <> coalesce(tg_argv[1], '') and c.value <> coalesce(was->c.key, 'null');
        notify hhs_edits;
        return null;
    end $$;
CREATE FUNCTION public.hhs_refuse() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    begin
        raise exception '% shows an object of hhs: %', tg_table_name, tg_argv[0];
    end $$;
CREATE FUNCTION public.hhs_value() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO '$user', 'public'
    AS $$
    declare
        edit bigint;
    begin
        if not exists (select from hhs_tables where name = new.name and is_written = 1) then
            raise exception '% is only read here: change the object, or add it with --write', new.name;
        end if;
        insert into hhs_edits (source, what, key) values (new.name, 'update', new.name) returning number into edit;
        insert into hhs_cells values (edit, 'value', to_jsonb(new.value));
        notify hhs_edits;
        return null;
    end $$;
CREATE FUNCTION public.hhs_wait() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO '$user', 'public'
    AS $$
    begin
        lock table hhs_edits in row exclusive mode;
        return null;
    end $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.hhs_cells (
    edit bigint NOT NULL,
    name text NOT NULL,
    value jsonb
);
CREATE TABLE public.hhs_conflicts (
    source text,
    key text,
    field text,
    shown text,
    other text,
    author text
);
CREATE TABLE public.hhs_edits (
    number bigint NOT NULL,
    id text DEFAULT replace((gen_random_uuid())::text, '-'::text, ''::text),
    source text,
    what text,
    key text,
    is_taken integer,
    together text DEFAULT (txid_current())::text
);
ALTER TABLE public.hhs_edits ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.hhs_edits_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.hhs_refused (
    number bigint NOT NULL,
    source text,
    key text,
    what text,
    reason text,
    at text,
    together text
);
ALTER TABLE public.hhs_refused ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.hhs_refused_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.hhs_tables (
    name text NOT NULL,
    object text NOT NULL,
    version text,
    at text,
    columns text NOT NULL,
    trouble text,
    is_written bigint NOT NULL,
    part text,
    refers text
);
CREATE TABLE public.hhs_values (
    name text NOT NULL,
    value text
);
CREATE TABLE public.later (
    key text NOT NULL,
    author text,
    value text
);
CREATE TABLE public.notes (
    key text NOT NULL,
    author text,
    value text
);
CREATE TABLE public.products (
    key text NOT NULL,
    more jsonb,
    stock numeric
);
CREATE TABLE public.settings (
    key text NOT NULL,
    value text
);
CREATE TABLE public.steps (
    key text NOT NULL,
    place numeric,
    value text
);
CREATE TABLE public.tags (
    key text NOT NULL,
    value text
);
CREATE TABLE public.theatre_queue (
    key text NOT NULL,
    place numeric,
    value text
);
INSERT INTO public.hhs_cells VALUES (1, 'stock', '99');
INSERT INTO public.hhs_cells VALUES (3, 'value', '"taken"');
INSERT INTO public.hhs_cells VALUES (4, 'value', '"taken"');
INSERT INTO public.hhs_cells VALUES (6, 'value', '"5"');
INSERT INTO public.hhs_cells VALUES (7, 'value', '"9"');
INSERT INTO public.hhs_cells VALUES (8, 'value', '"chosen"');
INSERT INTO public.hhs_cells VALUES (9, 'stock', '89');
INSERT INTO public.hhs_cells VALUES (10, 'value', '"light"');
INSERT INTO public.hhs_cells VALUES (11, 'value', '"C"');
INSERT INTO public.hhs_cells VALUES (12, 'value', '"waits"');
INSERT INTO public.hhs_cells VALUES (14, 'value', '"Cid"');
INSERT INTO public.hhs_cells VALUES (15, 'value', '"25"');
INSERT INTO public.hhs_cells VALUES (16, 'value', '"7"');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (1, '57b5cd1a8db443a38b6983e91d160fb0', 'products', 'update', 'pen', 1, '744');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (2, 'adb5309da7694e259254c902b0d3d20d', 'steps', 'delete', '1', 1, '744');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (3, '188fe2f5bcd2453c8a43d8042e8800db', 'notes', 'insert', 'ff9e266c246f4b79', 1, '744');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (4, '3e2ea630279249a6ab21b5b450596d62', 'tags', 'insert', '8be62fcd7cfd4118', 1, '745');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (5, '97485024489640e494d398905e39ed11', 'theatre_queue', 'delete', '1', 1, '745');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (6, 'b0032a998199495cbac22d250a9ed212', 'sold', 'update', 'sold', 1, '746');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (7, '6f68bac8bfd4436d8c147b0552167661', 'theatre_seats', 'update', 'theatre_seats', 1, '747');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (8, '80cafa9c38ae4365b235a7ccbd38c079', 'later', 'insert', '06618f722410442e', 1, '877');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (9, '9293349f8ba5451680fe1bc9f3e2cb22', 'products', 'update', 'pen', NULL, '878');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (10, '4962d3747a2542b2a9c08c173fb093af', 'settings', 'update', 'theme', NULL, '878');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (11, 'aa9336e9d2e145cbb013e4405688b611', 'steps', 'update', '3', NULL, '878');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (12, 'fade99a9a47e4c9db7a2bc63d025c121', 'notes', 'insert', '6f09d13db27e43e6', NULL, '879');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (13, 'bc642e049466444e81a3f43a99a828c7', 'tags', 'delete', '1tEwFO8Y1FAw7sasCmbqtZLn8H4f7ak1OJNbO0NKjeg=', NULL, '879');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (14, '89e0266511674319b94730ee8ef4851a', 'theatre_queue', 'update', '3', NULL, '879');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (15, 'd559e75fb09c40d38303938a13b9410c', 'sold', 'update', 'sold', NULL, '880');
INSERT INTO public.hhs_edits OVERRIDING SYSTEM VALUE VALUES (16, '92bdad763a804b1192aa415aa44d266c', 'theatre_seats', 'update', 'theatre_seats', NULL, '881');
INSERT INTO public.hhs_tables VALUES ('later', 'irCk6tvJYCzp1uFPfe+6VQLHvov3q9DPUtI2vCIOlng=', '["irCk6tvJYCzp1uFPfe\u002B6VQLHvov3q9DPUtI2vCIOlng="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"author","Name":"author","Holds":8},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('notes', '3sU4BsGnyocMdtkMaj/CXF6eHe99uzsAml97yRsLGFI=', '["3sU4BsGnyocMdtkMaj/CXF6eHe99uzsAml97yRsLGFI="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"author","Name":"author","Holds":8},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('products', '4Iz/r3iz3z+cO4d8aKkSeU5NnwgpSRXirg9xBkFFywo=', '["syM\u002BwJTSEKGa0MaHGuHP\u002B79JRoT9wgrgQbbFcMzTEV0="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"more","Name":"more","Holds":8},{"Property":"stock","Name":"stock","Holds":16}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('settings', 'iy27eLNw/KAARjsS5X1bl0OJYZA1fL5eYDmJEXCH6oM=', '["OL27NU6mxFrGfPGBMmuRdzMZpmhu1CHE/E09xYhQoro="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('sold', '/D7588TGAXvJuHaYRGEzoW27aYsVUUPGMpGxmOz4ELI=', '["/D7588TGAXvJuHaYRGEzoW27aYsVUUPGMpGxmOz4ELI="]', '2026-12-25T22:27:24Z', '[{"Property":"name","Name":"name","Holds":8},{"Property":"value","Name":"value","Holds":0}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('steps', 'aJYEm3VdjQqsVPGxu41Su7HAwJNmoxYQ2jLawpSGg68=', '["vTBAd/CD4qdIvfycM6Y1F7gcoESxjMbCp/Dr8UggIWY="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"place","Name":"place","Holds":16},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('tags', 'wTQHpOKCSeZ+PbPZ/4mDrIGHl+M7LKS6ddWK5SDJrxE=', '["AdiE3QGfGvEj9VZE7Y/RPucgwkiVhiVLyvs6XSfDAs8="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, NULL, NULL);
INSERT INTO public.hhs_tables VALUES ('theatre_queue', '69IhOhJyfucFRTWwXfWAiMly14D25Xd4TWKdAihoZSc=', '["CvBUKfsBeuHX0G7nHT1YGxB/vZorrBxv7pgoG/xci3U="]', '2026-12-25T22:27:24Z', '[{"Property":"key","Name":"key","Holds":8},{"Property":"place","Name":"place","Holds":16},{"Property":"value","Name":"value","Holds":8}]', NULL, 1, 'uwXGspfr43CxVfwJQ+uKjroxqrauZyRkMY/VxkC7fis=', NULL);
INSERT INTO public.hhs_tables VALUES ('theatre_seats', '69IhOhJyfucFRTWwXfWAiMly14D25Xd4TWKdAihoZSc=', '["CvBUKfsBeuHX0G7nHT1YGxB/vZorrBxv7pgoG/xci3U="]', '2026-12-25T22:27:24Z', '[{"Property":"name","Name":"name","Holds":8},{"Property":"value","Name":"value","Holds":0}]', NULL, 1, 'lk6utHFyvUN3M4jpXETXs8NoV8WDaquMna1k3zchmFQ=', NULL);
INSERT INTO public.hhs_values VALUES ('sold', '25');
INSERT INTO public.hhs_values VALUES ('theatre_seats', '7');
INSERT INTO public.later VALUES ('06618f722410442e', NULL, 'chosen');
INSERT INTO public.notes VALUES ('ff9e266c246f4b79', NULL, 'taken');
INSERT INTO public.notes VALUES ('6f09d13db27e43e6', NULL, 'waits');
INSERT INTO public.products VALUES ('pen', '"blue"', 89);
INSERT INTO public.settings VALUES ('theme', 'light');
INSERT INTO public.steps VALUES ('2', 2, 'b');
INSERT INTO public.steps VALUES ('4', 4, 'd');
INSERT INTO public.steps VALUES ('3', 3, 'C');
INSERT INTO public.tags VALUES ('8be62fcd7cfd4118', 'taken');
INSERT INTO public.theatre_queue VALUES ('2', 2, 'bob');
INSERT INTO public.theatre_queue VALUES ('3', 3, 'Cid');
SELECT pg_catalog.setval('public.hhs_edits_number_seq', 16, true);
SELECT pg_catalog.setval('public.hhs_refused_number_seq', 1, false);
ALTER TABLE ONLY public.hhs_cells
    ADD CONSTRAINT hhs_cells_pkey PRIMARY KEY (edit, name);
ALTER TABLE ONLY public.hhs_edits
    ADD CONSTRAINT hhs_edits_pkey PRIMARY KEY (number);
ALTER TABLE ONLY public.hhs_refused
    ADD CONSTRAINT hhs_refused_pkey PRIMARY KEY (number);
ALTER TABLE ONLY public.hhs_tables
    ADD CONSTRAINT hhs_tables_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.hhs_values
    ADD CONSTRAINT hhs_values_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.later
    ADD CONSTRAINT later_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.notes
    ADD CONSTRAINT notes_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.products
    ADD CONSTRAINT products_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.settings
    ADD CONSTRAINT settings_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.steps
    ADD CONSTRAINT steps_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.tags
    ADD CONSTRAINT tags_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.theatre_queue
    ADD CONSTRAINT theatre_queue_pkey PRIMARY KEY (key);
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.hhs_values FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.later FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.notes FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.products FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.settings FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.steps FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.tags FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_00 BEFORE TRUNCATE ON public.theatre_queue FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('truncate would tell us nothing: say ''delete from'' instead');
CREATE TRIGGER hhs_01 BEFORE UPDATE ON public.hhs_values FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.later FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.notes FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.products FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.settings FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.steps FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.tags FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_01 BEFORE INSERT OR DELETE OR UPDATE ON public.theatre_queue FOR EACH STATEMENT WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_wait();
CREATE TRIGGER hhs_02 BEFORE INSERT OR DELETE ON public.hhs_values FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('''hhs tables'' adds and drops its rows');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.later FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.notes FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.products FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.settings FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.steps FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.tags FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_02 BEFORE INSERT ON public.theatre_queue FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_key('key');
CREATE TRIGGER hhs_03 BEFORE UPDATE ON public.hhs_values FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.name IS DISTINCT FROM new.name))) EXECUTE FUNCTION public.hhs_refuse('a row keeps its name');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.later FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key', 'author');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.notes FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key', 'author');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.products FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.settings FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.steps FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.tags FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key');
CREATE TRIGGER hhs_03 AFTER INSERT OR DELETE OR UPDATE ON public.theatre_queue FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_note('key');
CREATE TRIGGER hhs_04 AFTER UPDATE ON public.hhs_values FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.value IS DISTINCT FROM new.value))) EXECUTE FUNCTION public.hhs_value();
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.later FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('its rows stay as they are');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.notes FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('its rows stay as they are');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.products FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.key IS DISTINCT FROM new.key))) EXECUTE FUNCTION public.hhs_refuse('a row keeps its key: insert another one');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.settings FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.key IS DISTINCT FROM new.key))) EXECUTE FUNCTION public.hhs_refuse('a row keeps its key: insert another one');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.steps FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.key IS DISTINCT FROM new.key))) EXECUTE FUNCTION public.hhs_refuse('a row keeps its key: insert another one');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.tags FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('its rows stay as they are');
CREATE TRIGGER hhs_04 BEFORE UPDATE ON public.theatre_queue FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.key IS DISTINCT FROM new.key))) EXECUTE FUNCTION public.hhs_refuse('a row keeps its key: insert another one');
CREATE TRIGGER hhs_05 BEFORE DELETE ON public.later FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('nothing is taken out of a log');
CREATE TRIGGER hhs_05 BEFORE DELETE ON public.notes FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND true)) EXECUTE FUNCTION public.hhs_refuse('nothing is taken out of a log');
CREATE TRIGGER hhs_05 BEFORE INSERT ON public.products FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (new.more IS NOT NULL))) EXECUTE FUNCTION public.hhs_refuse('''hhs tables rebuild'' makes columns of what is in more');
CREATE TRIGGER hhs_06 BEFORE UPDATE ON public.products FOR EACH ROW WHEN (((COALESCE(current_setting('hhs.own'::text, true), ''::text) <> 'on'::text) AND (old.more IS DISTINCT FROM new.more))) EXECUTE FUNCTION public.hhs_refuse('''hhs tables rebuild'' makes columns of what is in more');
REVOKE USAGE ON SCHEMA public FROM PUBLIC;
