using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Node.Demo.Clusters;
using Hhs.Sql;
using Npgsql;

namespace Hhs.Bench;

/// <summary>Filling a typed table beside an untyped one, from one map and in turns. The first turn compiles the code, and does not count.</summary>
internal static class TablesScenario
{
    public static async Task RunAsync(TextWriter output, int count)
    {
        string directory = Directory.CreateTempSubdirectory("hhs-bench-tables-").FullName;
        try
        {
            await using var node = await HhsNode.StartAsync(new());
            await (await node.MapAsync<Order>(Name)).PutAsync(Enumerable.Range(0, count).Select(i => KeyValuePair.Create($"{i:x8}", Item(i))));
            await CompareAsync(output, node, $"{count:N0} items into SQLite", turn => Path.Combine(directory, $"{turn}.db"));
            if (PostgresServer.Missing is not null) return;
            using var server = PostgresServer.Start();
            await CompareAsync(output, node, "into PostgreSQL", turn =>
            {
                using var source = NpgsqlDataSource.Create(server.ConnectionString);
                using var create = source.CreateCommand($"create database turn{turn}");
                create.ExecuteNonQuery();
                return $"postgresql://postgres@127.0.0.1:{server.Port}/turn{turn}";
            });
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static async Task CompareAsync(TextWriter output, HhsNode node, string what, Func<int, string> newTarget)
    {
        TableChoice[] choices = [TableChoice.Of<Order>(Name), TableChoice.Typed<Order>(Name)];
        double[] best = [double.MaxValue, double.MaxValue];
        for (int fill = 0; fill < 2 * Turns; fill++)
        {
            string target = newTarget(fill);
            var clock = Stopwatch.StartNew();
            await using var tables = await node.TablesAsync(target, [choices[fill % 2]], takeEdits: true);
            if (fill >= 2) best[fill % 2] = Math.Min(best[fill % 2], clock.Elapsed.TotalSeconds);
        }
        output.WriteLine(FormattableString.Invariant($"{what}: untyped {best[0]:F2} s, typed {best[1]:F2} s, {best[1] / best[0]:F2} x"));
    }

    private static Order Item(int i) =>
        new($"order number {i}", i % 3 == 0, i % 5, (DayOfWeek)(i % 7), i % 1000 * 0.05m, DateTime.UnixEpoch.AddMinutes(i), new(i, 0, 0, new byte[8]));

    private const string Name = "orders";
    private const int Turns = 4;

    private sealed record Order(string Text, bool Paid, int Count, DayOfWeek Day, decimal Price, DateTime Due, Guid Number);
}
