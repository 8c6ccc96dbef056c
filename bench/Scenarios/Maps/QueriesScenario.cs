using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.Data.Sqlite;

namespace Hhs.Bench.Maps;

/// <summary>
/// Queries over the map of <see cref="MapsScenario"/>, beside SQLite in memory with the right index. Rivals take turns, so each meets the same machine.
/// </summary>
internal static class QueriesScenario
{
    /// <param name="output">For the figures.</param>
    /// <param name="node">The node.</param>
    /// <param name="name">The map.</param>
    /// <param name="listName">A list of as many items, which gets no index.</param>
    public static async Task MeasureAsync(TextWriter output, HhsNode node, string name, string listName, int rounds)
    {
        var (map, plain) = (await node.MapAsync<Todo>(name), (await node.ListAsync<Todo>(listName)).Items);
        using var sqlite = Filled(await map.ToDictionaryAsync());
        double cold = await ProcessorMilliseconds(() => map.Where(todo => todo.Priority == 1).OrderBy(todo => todo.Text).Take(20).ToListAsync());
        double first = await ProcessorMilliseconds(() => Open(map, "owner 1").ToListAsync());
        double created = await ProcessorMilliseconds(() => Task.FromResult(Run(sqlite, "create index open on todos (owner, done, due, key)")));
        output.Write(string.Create(CultureInfo.InvariantCulture, $"the first query of its kind: {first:F0} ms of the processors, "));
        Write(output, $"{first / created:F1} x SQLite's create index ({created:F0} ms); the first of all: {cold:F0} ms");

        using var select = sqlite.CreateCommand();
        select.CommandText = "select key, text, done, priority, due, owner from todos where owner = $owner and done = 0 order by due, key limit 20";
        var asked = select.Parameters.Add("$owner", SqliteType.Text);
        var times = await TurnsAsync(10 * rounds, i => Open(map, Owner(i)).ToListAsync(), i =>
        {
            asked.Value = Owner(i);
            return Task.FromResult(Read(select));
        });
        double p50 = Median(times[0]), p99 = times[0][times[0].Length * 99 / 100];
        double rival = Median(times[1]);
        Write(output, $"20 open to-dos of one owner, by their dates: {p50:F3} ms (p50), {p50 / rival:F1} x SQLite ({rival:F3} ms); {p99:F3} ms (p99)");
        double counted = await ProcessorMilliseconds(() => map.Where(todo => todo.Priority == 1).OrderBy(todo => todo.Text).CountAsync());
        Write(output, $"counting a fifth of the items, with a new index: {counted:F0} ms of the processors");
        await ChangesAsync(output, map, plain, rounds);
    }

    private static async Task ChangesAsync(TextWriter output, IReplicatedMap<Todo> map, IReplicatedMap<Todo> plain, int rounds)
    {
        MapQuery<Todo>[] kinds =
        [
            Open(map, Owner(0)), map.OrderBy(todo => todo.Due), map.OrderByDescending(todo => todo.Due), map.OrderBy(todo => todo.Owner),
            map.OrderBy(todo => todo.Priority), map.OrderBy(todo => todo.Text), map.Where(todo => todo.Done), map.Where(todo => todo.Priority == 1),
        ];
        foreach (var kind in kinds) await kind.FirstOrDefaultAsync();
        string key = (await Open(map, Owner(0)).ToListAsync())[0].Key, other = (await plain.ToDictionaryAsync()).Keys.First();
        var times = await TurnsAsync(rounds, _ => ChangeAsync(map, key), _ => ChangeAsync(plain, other));
        Write(output, $"an update with 8 indexes: {Median(times[0]):F2} ms, {Median(times[0]) / Median(times[1]):F2} x without ({Median(times[1]):F2} ms)");

        await using var answers = Open(map, Owner(0)).WatchAsync().GetAsyncEnumerator();
        await answers.MoveNextAsync();
        await using var changes = plain.ChangesAsync(withAll: true).GetAsyncEnumerator();
        for (int left = await plain.CountAsync(); left > 0; left--) await changes.MoveNextAsync();
        times = await TurnsAsync(
            rounds,
            _ => Task.WhenAll(ChangeAsync(map, key), answers.MoveNextAsync().AsTask()),
            _ => Task.WhenAll(ChangeAsync(plain, other), changes.MoveNextAsync().AsTask()));
        var (answered, told) = (Median(times[0]), Median(times[1]));
        Write(output, $"until a live query has its answer: {answered:F2} ms, {answered / told:F2} x ChangesAsync ({told:F2} ms)");
    }

    private static MapQuery<Todo> Open(IReplicatedMap<Todo> todos, string owner) =>
        todos.Where(todo => todo.Owner == owner && !todo.Done).OrderBy(todo => todo.Due).Take(20);

    private static Task<Todo?> ChangeAsync(IReplicatedMap<Todo> todos, string key) =>
        todos.UpdateAsync(key, todo => todo with { Due = todo.Due.AddSeconds(-1) });

    private static string Owner(int i) => $"owner {((i * 7919) + 1) % 1000}";

    private static SqliteConnection Filled(IReadOnlyDictionary<string, Todo> todos)
    {
        var sqlite = new SqliteConnection("Data Source=:memory:");
        sqlite.Open();
        Run(sqlite, "create table todos (key text primary key, text text, done integer, priority integer, due text, owner text); begin");
        using var insert = sqlite.CreateCommand();
        insert.CommandText = "insert into todos values ($0, $1, $2, $3, $4, $5)";
        foreach (var (key, todo) in todos)
        {
            insert.Parameters.Clear();
            object[] values = [key, todo.Text, todo.Done, todo.Priority, todo.Due, todo.Owner];
            for (int i = 0; i < values.Length; i++) insert.Parameters.AddWithValue($"${i}", values[i]);
            insert.ExecuteNonQuery();
        }
        Run(sqlite, "commit");
        return sqlite;
    }

    private static int Run(SqliteConnection sqlite, string sql)
    {
        using var command = sqlite.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteNonQuery();
    }

    private static List<KeyValuePair<string, Todo>> Read(SqliteCommand select)
    {
        var todos = new List<KeyValuePair<string, Todo>>();
        using var row = select.ExecuteReader();
        while (row.Read())
            todos.Add(new(row.GetString(0), new(row.GetString(1), row.GetBoolean(2), row.GetInt32(3), row.GetDateTimeOffset(4), row.GetString(5))));
        return todos;
    }

    // The sorted times of each rival. The first half of the rounds is for the compiler.
    private static async Task<double[][]> TurnsAsync(int rounds, params Func<int, Task>[] rivals)
    {
        double[][] times = [.. rivals.Select(_ => new double[rounds])];
        for (int i = 0; i < 2 * rounds; i++)
            for (int rival = 0; rival < rivals.Length; rival++) times[rival][i % rounds] = await Milliseconds(() => rivals[rival](i));
        foreach (double[] each in times) Array.Sort(each);
        return times;
    }

    private static async Task<double> Milliseconds(Func<Task> action)
    {
        var clock = Stopwatch.StartNew();
        await action();
        return clock.Elapsed.TotalMilliseconds;
    }

    // For what is measured once: other programs distort it less than the clock's time.
    private static async Task<double> ProcessorMilliseconds(Func<Task> action)
    {
        GC.Collect();
        var before = Environment.CpuUsage.TotalTime;
        await action();
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }

    private static double Median(double[] sorted) => sorted[sorted.Length / 2];

    private static void Write(TextWriter output, FormattableString text) => output.WriteLine(text.ToString(CultureInfo.InvariantCulture));

    private sealed record Todo(string Text, bool Done, int Priority, DateTimeOffset Due, string Owner);
}
