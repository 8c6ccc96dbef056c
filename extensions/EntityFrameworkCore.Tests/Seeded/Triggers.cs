namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The triggers of <see cref="JobsDb"/>. They record each change of a text as an <see cref="Audit"/>, and stop some <see cref="BadValue"/>s.</summary>
internal sealed class Triggers(JobsDb db)
{
    public async Task CreateAsync()
    {
        await RunAsync("create table \"Unaudited\" (\"Id\" integer)");
        await AuditAsync("Jobs", row => $"{row}.\"WorkerId\", null", "Notes", "Remarks");
        await AuditAsync("Steps", row => $"{OfJob("WorkerId", row)}, {OfJob("Name", row)}", "Notes");
        await AuditAsync("Orders", row => $"{row}.\"WorkerId\", null", "Notes");
        await AuditAsync("Lines", row => $"{OfOrder("WorkerId", row)}, {OfOrder("Name", row)}", "Notes");
        await StopBadNotesAsync();

        static string OfJob(string column, string step) => $"(select \"{column}\" from \"Jobs\" where \"Id\" = {step}.\"JobId\")";

        static string OfOrder(string column, string line) => $"(select \"{column}\" from \"Orders\" where \"Id\" = {line}.\"OrderId\")";
    }

    /// <summary>Makes changes in one transaction, and records none of them.</summary>
    public async Task WithoutAuditAsync(Func<Task> change)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await RunAsync("insert into \"Unaudited\" values (1)");
        await change();
        await RunAsync("delete from \"Unaudited\"");
        await transaction.CommitAsync();
    }

    private async Task AuditAsync(string table, Func<string, string> workerAndParentOf, params string[] columns)
    {
        string allValues = string.Join(" || ' ' || ", columns.Prepend("Name").Select(column => $"new.\"{column}\""));
        await RecordAsync("insert", "insert", "new", "null", allValues);
        await RecordAsync("delete", "delete", "old", "old.\"Name\"", "null");
        foreach (string column in columns) await RecordAsync(column, $"update of \"{column}\"", "new", $"old.\"{column}\"", $"new.\"{column}\"");

        Task RecordAsync(string name, string change, string row, string before, string after)
        {
            string body = """insert into "Audits" ("Table", "Name", "WorkerId", "Parent", "Before", "After") """
                + $"select '{table}', {row}.\"Name\", {workerAndParentOf(row)}, {before}, {after} where not exists (select 1 from \"Unaudited\")";
            return AddAsync($"{table}_{name}", $"after {change} on \"{table}\" for each row", body);
        }
    }

    private async Task StopBadNotesAsync()
    {
        const string Update = "update of \"Notes\"";
        string raise = db.Database.IsSqlite() ? "select raise(abort, 'bad notes')" : "raise exception 'bad notes'";
        await AddAsync("raise_at_insert", When("before insert", BadValue.ForRaisingTrigger), raise);
        await AddAsync("raise_at_update", When($"before {Update}", BadValue.ForRaisingTrigger), raise);

        // A trigger of SQLite cannot change the new row.
        var (moment, keep) = db.Database.IsSqlite()
            ? ("after", "update \"Jobs\" set \"Notes\" = old.\"Notes\" where \"Id\" = old.\"Id\"")
            : ("before", "new.\"Notes\" = old.\"Notes\"");
        await AddAsync("keep_notes", When($"{moment} {Update}", BadValue.ForKeepingTrigger), keep);

        static string When(string change, BadValue bad) => $"{change} on \"Jobs\" for each row when (new.\"Notes\" like '%{bad.Mark}')";
    }

    private Task<int> AddAsync(string name, string when, string body) => RunAsync(db.Database.IsSqlite()
        ? $"create trigger {name} {when} begin {body}; end"
        : $"create function {name}() returns trigger language plpgsql as $$ begin {body}; return new; end $$; "
            + $"create trigger {name} {when} execute function {name}()");

    private Task<int> RunAsync(string sql) => db.Database.ExecuteSqlRawAsync(sql);
}
