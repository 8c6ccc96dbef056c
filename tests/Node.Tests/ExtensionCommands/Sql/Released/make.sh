#!/bin/bash
# Makes the dumps beside it with a released hhs: make.sh HHS sqlite, or make.sh HHS postgres ADDRESS-OF-AN-EMPTY-DATABASE.
# They are a store and a database as a kill leaves them: the objects have the first edits, and the database has not heard of it.
set -e
hhs=$1 kind=$2 here=$(dirname "$(realpath "$0")"); cd "$(mktemp -d)"; export HHS_LAN=off
h() { "$hhs" "$@" --data store >/dev/null; }
if [ "$kind" = sqlite ]; then
  to=$PWD/shop.db; sql() { sqlite3 -bail "$to" "$@"; }; dump() { sql .dump; }; clear() { rm "$to"; }; load() { sql <"$1"; }
else
  to=$3; sql() { psql "$to" -qAt -v ON_ERROR_STOP=1 -c "$1"; }; load() { psql "$to" -q -v ON_ERROR_STOP=1 -f "$1" >/dev/null; }
  dump() { pg_dump "$to" --no-owner --inserts | grep -v '^--\|^$\|^\\'; }; clear() { sql "set client_min_messages = error; drop schema public cascade; create schema public"; }
fi
printf '{"key":"pen","stock":100,"more":"blue"}\n' >products.jsonl; h import products.jsonl
printf 'key,value\ntheme,dark\n' >settings.csv; h import settings.csv
h create list steps; printf 'a\nb\nc\nd\n' | h insert steps 0 --stdin
h create log notes; h create log later; h create set tags; h add tags old; h create counter sold
h create space theatre; h member theatre queue list; h member theatre seats counter --initial 10
for name in cid bob ann; do h tx theatre --do "queue insert 0=$name"; done
h tables add products settings steps notes later tags sold theatre --to "$to" --write
add() { sql "update hhs_values set value = cast(value as integer) + $2 where name = '$1'"; }

sql "update products set stock = stock - 1; delete from steps where value = 'a'; insert into notes (value) values ('taken')"
sql "insert into tags (value) values ('taken'); delete from theatre_queue where value = 'ann'"; add sold 5; add theatre_seats -1
sql "update hhs_edits set is_taken = 1"; dump >before.sql; h tables; clear; load before.sql

# Chosen, and not written yet; then not even chosen.
sql "insert into later (value) values ('chosen'); update hhs_edits set is_taken = 1"
sql "update products set stock = stock - 10; update settings set value = 'light'; update steps set value = 'C' where value = 'c'"
sql "insert into notes (value) values ('waits'); delete from tags where value = 'old'; update theatre_queue set value = 'Cid' where value = 'cid'"
add sold 20; add theatre_seats -2
dump >"$here/$kind.sql"
sqlite3 store/store.db "update setting set name = 'tables/TARGET' where name like 'tables/%'" .dump \
  "select 'pragma user_version = ' || user_version || '; pragma application_id = ' || application_id || ';' from pragma_user_version, pragma_application_id" >"$here/$kind-store.sql"
