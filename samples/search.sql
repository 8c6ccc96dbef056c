-- Full-text search in a live SQLite table (docs/data/sql-copies.md). These triggers keep an FTS5 index current. Refill it after a vacuum.
create virtual table people_text using fts5(name, city);
insert into people_text (rowid, name, city) select rowid, name, city from people;
create trigger people_in after insert on people begin
  insert into people_text (rowid, name, city) values (new.rowid, new.name, new.city);
end;
create trigger people_new after update on people begin
  update people_text set name = new.name, city = new.city where rowid = new.rowid;
end;
create trigger people_out after delete on people begin
  delete from people_text where rowid = old.rowid;
end;

select people.* from people_text join people on people.rowid = people_text.rowid where people_text match 'gen* NOT ann' order by rank;
