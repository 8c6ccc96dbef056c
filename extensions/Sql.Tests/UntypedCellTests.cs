using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Types.Counter;
using Hhs.Sql.Tests.Typed;

namespace Hhs.Sql.Tests;

/// <summary>Cells of tables and queries that show values as they are stored.</summary>
public sealed class UntypedCellTests(Databases databases) : IClassFixture<Databases>, IAsyncLifetime
{
    private HhsNode _node = null!;

    private sealed record Payment(long Id);

    private sealed record Visit(DateTime Due, DateTimeOffset At, DateTime? Paid, DateOnly Day, TimeOnly Hour, TimeSpan Stay);

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task An_Int64_keeps_all_its_digits_in_tables_queries_and_edits(bool isOfType)
    {
        // The first three are stored as doubles, which have these digits. Two of them have another value.
        long[] ids = [1_234_567_890_123_456_800, -1_234_567_890_123_456_800, 1L << 53, (1L << 53) + 1, long.MaxValue, long.MinValue];
        var (database, payments) = (databases.New("sqlite"), await _node.MapAsync<Payment>("payments"));
        await payments.PutAsync(ids.Select((id, i) => KeyValuePair.Create($"{i}", new Payment(id))));
        foreach (var (i, id) in ids.Index()) await _node.Objects.NameAsync((await _node.Objects.CreateAsync(CounterPayloads.Create($"{i}", id))).Id, $"c{i}");
        await using var tables = await _node.TablesAsync(database.Target, [isOfType ? TableChoice.Of<Payment>("payments") : "payments"], takeEdits: true);
        string[] digits = [.. ids.Select(id => FormattableString.Invariant($"{id}"))];
        Assert.Equal(digits, database.Ask("select cast(id as text) from payments order by key"));
        await using var totals = await _node.QueryRawAsync("select cast(value as text) from hhs_values order by name");
        Assert.Equal(digits, TextRows.Of(totals));
        Assert.Equal(["0"], (await payments.QueryAsync($"id = 1234567890123456800 and id = {ids[0]}")).Keys);

        database.Ask("update payments set id = id + 1 where key = '1'; insert into payments (key, id) select 'copy', id from payments where key = '0'");
        await tables.WhenCurrentAsync();
        Assert.Equal(new(ids[1] + 1), await payments.GetAsync("1"));
        Assert.Equal(["0", "copy"], database.Ask("select key from payments where id = 1234567890123456800 order by key"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Times_in_the_formats_of_EF_Core_are_read_correctly_even_in_a_table_that_began_empty()
    {
        var (database, visits) = (databases.New("sqlite"), await _node.MapAsync<Visit>("visits"));
        await using var tables = await _node.TablesAsync(database.Target, [TableChoice.Of<Visit>("visits")], takeEdits: true);
        const string Cells = "'2026-01-03 03:04:05.1234567', '2026-01-03 03:04:05+02:00', '0001-01-01 00:00:00', "
            + "'2026-01-03', '03:04:05.5000000', '1.02:00:00'";
        await visits.PutAsync("a", new(DateTime.UnixEpoch, DateTimeOffset.UnixEpoch, Paid: null, Day: default, Hour: default, Stay: default));
        await tables.WhenCurrentAsync();
        database.Ask($"insert into visits values ('b', {Cells}); update visits set (due, at, paid, day, hour, stay) = ({Cells}) where key = 'a'");
        await tables.WhenCurrentAsync();
        var time = new DateTime(2026, 1, 3, 3, 4, 5);
        var visit = new Visit(time.AddTicks(1_234_567), new(time, TimeSpan.FromHours(2)), DateTime.MinValue, new(2026, 1, 3), new(3, 4, 5, 500), new(26, 0, 0));
        Assert.Equal([visit, visit], (await visits.ToDictionaryAsync()).Values);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_edits_of_a_number_to_the_same_value_are_a_conflict_until_the_next_write()
    {
        var payments = await _node.MapAsync<Payment>("payments");
        await payments.PutAsync("a", new(10));
        Database[] both = [databases.New("sqlite"), databases.New("sqlite")];
        async Task FollowAsync(Database database) => await (await _node.TablesAsync(database.Target, ["payments"], takeEdits: true)).DisposeAsync();

        foreach (var database in both) await FollowAsync(database);
        foreach (var database in both) database.Ask("update payments set id = id - 1");
        foreach (var database in both) await FollowAsync(database);
        Assert.Equal(["a Id 9 9"], both[1].Ask("select key, field, shown, other from hhs_conflicts"));
        both[1].Ask("update payments set id = 8");
        await FollowAsync(both[1]);
        Assert.Empty(both[1].Ask("select key from hhs_conflicts"));
    }
}
