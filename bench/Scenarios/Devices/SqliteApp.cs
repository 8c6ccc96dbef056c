using Microsoft.Data.Sqlite;

namespace Hhs.Bench.Devices;

/// <summary>To-do lists in one indexed SQLite table, without history or sync. Each commit is flushed, as a peer's is.</summary>
internal sealed class SqliteApp : ITodoApp
{
    private readonly SqliteConnection _database;

    public SqliteApp(string folder)
    {
        _database = new($"Data Source={Path.Combine(folder, "app.db")};Pooling=false");
        _database.Open();
        using var create = Command("""
            pragma journal_mode = wal;
            pragma synchronous = full;
            create table if not exists todo (list, key, text, done, rank, note, primary key (list, key));
            create index if not exists by_text on todo (list, text);
            """);
        create.ExecuteNonQuery();
    }

    public Task PutAsync(string list, IEnumerable<Todo> todos)
    {
        using var transaction = _database.BeginTransaction();
        foreach (var (text, done, rank, note) in todos)
        {
            using var insert = Command("insert into todo values ($0, $1, $2, $3, $4, $5)", list, Todo.KeyOf(rank), text, done, rank, note);
            insert.ExecuteNonQuery();
        }
        transaction.Commit();
        return Task.CompletedTask;
    }

    // An update overwrites its row, so only the last version of each item is written.
    public Task EditAsync(string list, int items, int weeks) =>
        PutAsync(list, Enumerable.Range(0, items).Select(item => Enumerable.Range(1, weeks).Aggregate(Todo.Of(item), (todo, week) => todo.EditedIn(week))));

    public Task<IReadOnlyList<Todo>> ShowAsync(string list, bool isFirstPage)
    {
        int limit = isFirstPage ? DeviceScenario.PageSize : int.MaxValue;
        using var select = Command("select text, done, rank, note from todo where list = $0 order by text limit $1", list, limit);
        using var row = select.ExecuteReader();
        List<Todo> todos = [];
        while (row.Read()) todos.Add(new(row.GetString(0), row.GetBoolean(1), row.GetInt32(2), row.GetString(3)));
        return Task.FromResult<IReadOnlyList<Todo>>(todos);
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    private SqliteCommand Command(string sql, params object[] values)
    {
        var command = _database.CreateCommand();
        command.CommandText = sql;
        foreach (var (index, value) in values.Index()) command.Parameters.AddWithValue($"${index}", value);
        return command;
    }
}
