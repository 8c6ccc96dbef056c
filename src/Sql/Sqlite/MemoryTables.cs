using System.Data;
using System.Data.Common;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Space;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Hhs.Sql.Sqlite;

/// <summary>Database in memory that has an object of a node as a table as soon as a question names it.</summary>
/// <remarks>SQLite itself says which table is missing. So the SQL is read by nobody else, and only what is needed is filled.</remarks>
internal sealed class MemoryTables : IAsyncDisposable
{
    private readonly SqliteConnection _database = new("Data Source=:memory:");
    private readonly HhsNode _node;
    private readonly ILookup<string, (string Name, ContentHash Id)> _objects;
    private string _question = "";

    private MemoryTables(HhsNode node)
    {
        _node = node;
        _objects = SqlNames.In(node.Journal).ToLookup(named => SqlText.NameOf(named.Name), StringComparer.OrdinalIgnoreCase);
    }

    public static async Task<MemoryTables> OpenAsync(HhsNode node)
    {
        var tables = new MemoryTables(node);
        await tables._database.OpenAsync().ConfigureAwait(false);
        Letters.Teach(tables._database);
        tables._database.Execute("pragma temp_store = memory");   // else what is sorted can lie in a file, also of private objects
        raw.sqlite3_limit(tables._database.Handle, raw.SQLITE_LIMIT_ATTACHED, 0);   // nor can anybody put it into one, or read others
        return tables;
    }

    /// <summary>Told of each object that a question reads: its name, and its status.</summary>
    public Action<string, ObjectProtocol.Status>? Reads { get; set; }

    /// <summary>Memory that a question may take beside its tables.</summary>
    public long BytesMax { get; set; } = QueryLimits.BytesMax;

    /// <summary>Answers a question; the tables go with the rows.</summary>
    /// <exception cref="HhsException">It names what is no table, lacks a parameter, or needs too much memory.</exception>
    /// <exception cref="SqliteException">It makes no sense.</exception>
    public async Task<DbDataReader> AskAsync(string sql, IReadOnlyList<object?> parameters, CancellationToken cancel)
    {
        _question = sql;
        var limits = new QueryLimits(_database, BytesMax, cancel);
        while (true)
        {
            var question = _database.CreateCommand();
            question.CommandText = sql;
            for (int i = 0; i < parameters.Count; i++) question.Parameters.AddWithValue($"@p{i}", ValueOf(parameters[i]));
            _database.Execute("pragma query_only = on");
            try
            {
                return await RunAsync(question, limits, cancel).ConfigureAwait(false);
            }
            catch (SqliteException missing) when (MissingTableOf(missing) is { } table)
            {
                await question.DisposeAsync().ConfigureAwait(false);
                _database.Execute("pragma query_only = off");
                await FillAsync(table, cancel).ConfigureAwait(false);
            }
            catch (SqliteException stopped) when (limits.ReasonOf(stopped) is { } reason)
            {
                throw reason;
            }
            catch (InvalidOperationException unbound) when (unbound.Message.Contains("parameter", StringComparison.OrdinalIgnoreCase))
            {
                throw HhsException.Invalid(Unbound);
            }
        }
    }

    private static async Task<DbDataReader> RunAsync(SqliteCommand question, QueryLimits limits, CancellationToken cancel)
    {
        limits.Begin();
        try
        {
            return new QueryRows(await question.ExecuteReaderAsync(CommandBehavior.CloseConnection, cancel).ConfigureAwait(false), limits);
        }
        catch
        {
            limits.Lift();
            throw;
        }
    }

    /// <summary>Makes the table of a map from rows that somebody has, with some columns in any case; answers its name.</summary>
    public async Task<string> AddAsync(
        ContentHash map, IEnumerable<(string Property, CellType? Type)> properties, IEnumerable<Row> rows, CancellationToken cancel)
    {
        string table = SqliteCells.NameOf(_database, _objects.SelectMany(named => named).FirstOrDefault(named => named.Id == map).Name ?? "items");
        var columns = new TableColumns(name => SqliteCells.NameOf(_database, name), []);
        columns.Open(["key"]);
        columns.Begin(properties);
        await FillAsync(table, ["key"], rows.ToAsyncEnumerable(), cancel, columns.All).ConfigureAwait(false);
        return table;
    }

    /// <summary>SQLite's complaint without what only programmers need.</summary>
    public static string WordsOf(SqliteException failure) =>
        failure.SqliteErrorCode == Busy ? "another program writes there, and does not end its transaction"
        : failure.Message.Split('\'', 2) is [_, var words] ? words.TrimEnd('.').TrimEnd('\'') : failure.Message;

    /// <summary>The same about a question, with what there is instead.</summary>
    public string WhyNot(SqliteException failure)
    {
        string words = WordsOf(failure);
        if (words.StartsWith("too many attached", StringComparison.Ordinal)) return "a query is about the objects here, and not about other files";
        if (failure.SqliteErrorCode == ReadOnly) return "a query only reads (SQLite: readonly database)";
        if (words.EndsWith("syntax error", StringComparison.Ordinal))
        {
            // SQL takes 'order' and 'my-list' for something else.
            var renamed = Tables.Where(each => each.Name != each.Table && _question.Contains(each.Name, StringComparison.OrdinalIgnoreCase));
            return string.Join("; ", renamed.Select(each => $"'{each.Name}' is {each.Table} in SQL").Prepend(words));
        }
        if (!words.StartsWith("no such column", StringComparison.Ordinal)) return words;
        _database.Execute("pragma query_only = on");
        var there = _database.Texts("select t.name || ' has ' || substr(group_concat(c.name, ', '), 1, 500) "
            + "from sqlite_master t join pragma_table_info(t.name) c where t.type = 'table' group by t.name");
        return string.Join("; ", there.Prepend(words));
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    private async Task FillAsync(string table, CancellationToken cancel)
    {
        if (table.Equals(ObjectRows.Values, StringComparison.OrdinalIgnoreCase))
        {
            await FillValuesAsync(cancel).ConfigureAwait(false);
            return;
        }
        // What SQL reserves has '_' behind it, so that nobody has to quote. Who does can use the object's own name.
        string plain = SqlText.NameOf(table);
        var found = _objects[plain].Concat(plain is [.., '_'] ? _objects[plain[..^1]] : []).Select(named => named.Id).Distinct().ToList();
        if (found.Count == 0 && await MemberAsync(table, cancel).ConfigureAwait(false) is { } member)
        {
            await FillAsync(table, member.Columns, member.AllAsync(Position.Empty, cancel), cancel).ConfigureAwait(false);
            return;
        }
        if (found.Count > 1) throw HhsException.Invalid($"several objects here are called '{table}' in SQL: give one of them another name");
        if (found.Count == 0)
        {
            string[] there = [.. Tables.Take(TablesTold).Select(each => each.Table)];
            string others = there.Length == 0 ? "none is a table yet" : $"there are {string.Join(", ", [.. there, ObjectRows.Values])}";
            throw HhsException.Invalid($"no object here has the name '{table}': {others}. {SqlNames.Advice}");
        }
        var source = await _node.OpenAsync(found[0]).WaitAsync(cancel).ConfigureAwait(false);
        if (source.TypeId == SpaceType.Id)
        {
            var members = await new SpaceHandle(source, null).MembersAsync(cancel).ConfigureAwait(false);
            string tables = string.Join(", ", members.Select(member => MemberRows.TableOf(table, member.Name)));
            throw HhsException.Invalid($"'{table}' is a space, and its members are tables: {(tables.Length > 0 ? tables : "it has none yet")}");
        }
        if (await ObjectRows.OfAsync(source, cancel).ConfigureAwait(false) is not { } rows)
            throw HhsException.Invalid(NoTable(table));
        var status = await source.StatusAsync(cancel).ConfigureAwait(false);
        Reads?.Invoke(table, status);
        await FillAsync(table, rows.Columns, rows.AllAsync(status.Frontier, cancel), cancel).ConfigureAwait(false);
    }

    private static string NoTable(string value) => $"'{value}' is one value and no table: select value from {ObjectRows.Values} where name = '{value}'";

    private async Task FillAsync(
        string table, IEnumerable<string> columns, IAsyncEnumerable<Row> rows, CancellationToken cancel, params IReadOnlyList<TableColumn> known)
    {
        using var all = _database.BeginTransaction();
        using var filled = new SqliteWriter(_database, table, known);
        filled.Open(columns);
        bool isEmpty = true;
        await foreach (var row in rows.ConfigureAwait(false))
        {
            cancel.ThrowIfCancellationRequested();
            filled.Write(row);
            isEmpty = false;
        }
        if (isEmpty) filled.Open(["value"]);   // a question is no mistake because nobody has written yet
        filled.Finish();
        filled.Declare();
        await all.CommitAsync(cancel).ConfigureAwait(false);
        _database.Execute("pragma writable_schema = reset");
    }

    private async Task<IObjectRows?> MemberAsync(string table, CancellationToken cancel)
    {
        if (await MemberRows.FindAsync(_node, table, cancel).ConfigureAwait(false) is not var (_, id, member)) return null;
        var space = await _node.OpenSpaceAsync(id, cancel).ConfigureAwait(false);
        return MemberRows.Of(member, await space.ReadAsync([member], cancel).ConfigureAwait(false))
            ?? throw HhsException.Invalid(NoTable(table));
    }

    // Objects that are one value: texts, counters, registers; and members of a space that are.
    private async Task FillValuesAsync(CancellationToken cancel)
    {
        _database.Execute($"create table {ObjectRows.Values} (name text primary key, value)");
        // Each row has a kind of its own: a text that reads 1.10 is no number.
        void Write(string name, Literal? value, bool isAsStored)
        {
            var column = value is null || isAsStored ? new("", "") : SeenValues.ColumnOf(value);
            bool isNull = value is null || value.Equals(ItemJson.Null) || value.Equals(ItemJson.Absent);
            _database.Execute($"insert or replace into {ObjectRows.Values} values (@p0, @p1)", name, isNull ? null : SqliteCells.Write(column, value!));
        }

        // The last row of a name stays, and a given name wins over a seed.
        var given = new LocalNames(_node.Journal).All.ToHashSet();
        foreach (var (name, id) in _objects.SelectMany(named => named).OrderBy(given.Contains))
        {
            if (await ReadableAsync(id, cancel).ConfigureAwait(false) is not { } source) continue;
            if (source.TypeId == SpaceType.Id)
            {
                var space = await new SpaceHandle(source, null).ReadAsync([], cancel).ConfigureAwait(false);
                foreach (var member in space.Members.Where(member => MemberRows.Of(member, space) is null))
                    Write(MemberRows.TableOf(name, member.Name), MemberRows.ValueOf(space, member), member is not RegisterMember);
            }
            else if (await ObjectRows.ValueOfAsync(source, cancel).ConfigureAwait(false) is { } value)
            {
                Reads?.Invoke(name, await source.StatusAsync(cancel).ConfigureAwait(false));
                Write(name, value, source.TypeId != RegisterType.Id);
            }
        }
    }

    // The question has not named it, so it does not fail for one that has not come yet, is for others, or has a type that is not known here.
    private async Task<ObjectHandle?> ReadableAsync(ContentHash id, CancellationToken cancel)
    {
        if (!_node.Journal.Contains(id, id) && new StoredPart(_node.Journal, id).Head is null) return null;
        var source = await _node.OpenAsync(id).WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await source.AskAsync<string>(new ObjectMessages.GetTypeId(), null, cancel).ConfigureAwait(false);
            return source;
        }
        catch (HhsException refused) when (refused.Why == LocalObject.NotForUs || refused.Why.Code == RejectCode.Unsupported)
        {
            return null;
        }
    }

    private IEnumerable<(string Name, string Table)> Tables => _objects.SelectMany(named => named).Select(named => named.Name)
        .Order(StringComparer.OrdinalIgnoreCase).Select(name => (name, SqliteCells.NameOf(_database, name)));

    // As objects hold it: a moment, a Guid or a member of an enum is a text there, and a list is JSON.
    private static object ValueOf(object? value)
    {
        if (value is null or string or DBNull) return value ?? DBNull.Value;
        var type = CellType.Of(value.GetType());
        var column = new TableColumn("", "", value is decimal ? ColumnValues.Decimals : ColumnValues.Any) { NestedTexts = type?.NestedTexts };
        return SqliteCells.Write(column, ItemJson.Read(JsonSerializer.SerializeToElement(value, CellType.Json), "a value"));
    }

    private static string? MissingTableOf(SqliteException failure)
    {
        int at = failure.Message.IndexOf(Missing, StringComparison.Ordinal);
        if (at < 0) return null;
        string name = failure.Message[(at + Missing.Length)..].TrimEnd('.').TrimEnd('\'');
        return name.StartsWith("main.", StringComparison.Ordinal) ? name["main.".Length..] : name;
    }

    private const string Unbound = "a parameter such as ? or :name has no value: write the value in its place, as in name = 'Ann'";
    private const string Missing = "no such table: ";
    private const int Busy = 5, ReadOnly = 8;
    private const int TablesTold = 50;
}
