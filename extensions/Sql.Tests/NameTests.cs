using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;
using Hhs.Replicas;
using Hhs.Sql.Tests.Typed;

namespace Hhs.Sql.Tests;

/// <summary>Objects that were made in code, and have no name.</summary>
/// <remarks>Stores of earlier releases have the seeds of such spaces as names.</remarks>
public sealed class NameTests(Databases databases) : IClassFixture<Databases>, IAsyncLifetime
{
    private HhsNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_finds_a_transaction_space_by_its_seed_or_id_and_a_second_one_with_that_seed_does_not_take_over_its_tables()
    {
        var (database, theatre) = (databases.New("sqlite"), await StoredWithSeedAsync("theatre"));
        await theatre.AddRecordAsync("seats");
        await theatre.AddCounterAsync("stock", initial: 300);
        var second = await CreateAsync(_node, new() { Seed = "theatre", Creators = [_node.PublicKey], HasNoSealAuthority = true });
        await second.AddRecordAsync("seats");
        foreach (var (name, seat) in new[] { (theatre.Id.ToString(), 12), ("theatre", 13), ("theatre_seats", 14) })
        {
            await using var tables = await _node.TablesAsync(database.Target, [name], takeEdits: true);
            await tables.TransactAsync(sql => sql.Execute($"insert into theatre_seats values ('{seat}', 'ann')"));
        }
        Assert.Equal(["3 300"], await AskAsync("select count(*), (select value from hhs_values where name = 'theatre_stock') from theatre_seats"));
        await RefusedAsync("NameAsync", () => _node.TablesAsync(database.Target, [second.Id.ToString()]));

        await _node.Objects.DropAsync(theatre.Id);
        await RefusedAsync("no object here", () => AskAsync("select * from theatre_seats"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_name_refers_to_the_object_with_that_name_rather_than_one_with_that_seed_whichever_was_created_first()
    {
        await (await _node.MapAsync<int>("before")).PutAsync("a", 1);
        await (await StoredWithSeedAsync("Before")).AddRecordAsync("seats");
        await (await StoredWithSeedAsync("after")).AddRecordAsync("seats");
        await (await _node.MapAsync<int>("after")).PutAsync("a", 2);
        await (await StoredWithSeedAsync("shop")).AddCounterAsync("stock", initial: 9);
        await _node.Objects.NameAsync((await _node.Objects.CreateAsync(CounterPayloads.Create("stock", 3))).Id, "shop_stock");
        Assert.Equal(["1 2 3"], await AskAsync("select b.value, a.value, v.value from \"before\" b, \"after\" a, hhs_values v"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_SQL_error_for_an_object_without_a_name_suggests_NameAsync()
    {
        await using var stranger = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var foreign = await CreateAsync(stranger, new() { Seed = "theatre", Creators = [stranger.PublicKey, _node.PublicKey] });
        await foreign.AddRecordAsync("seats");
        await (await _node.JoinAsync(await stranger.Device.InviteAsync(foreign.Id, link: null, default))).WhenSyncedAsync();
        var (file, tags) = (databases.New("sqlite").Target, await _node.Objects.CreateAsync<SetHandle>());
        foreach (string name in (string[])["theatre", "theatre_seats", "tags", foreign.Id.ToString(), tags.Id.ToString()])
            await RefusedAsync("NameAsync", () => _node.TablesAsync(file, [name]));
        await RefusedAsync("NameAsync", () => AskAsync("select * from theatre_seats"));
        await RefusedAsync("NameAsync", () => AskAsync("select * from tags"));

        await _node.Objects.NameAsync(tags.Id, "tags");
        await using var tables = await _node.TablesAsync(file, [tags.Id.ToString()]);
        Assert.Equal("tags", (await tables.StatusAsync()).Single().Name);
    }

    private async Task<SpaceHandle> StoredWithSeedAsync(string seed)
    {
        var space = await CreateAsync(_node, new() { Seed = seed, Creators = [_node.PublicKey] });
        LocalNames.OfSeeds(_node.Journal).Assign(seed, space.Id);
        return space;
    }

    private static async Task<SpaceHandle> CreateAsync(HhsNode node, SpaceOptions options) =>
        await node.OpenAsync<SpaceHandle>((await node.Objects.CreateAsync(SpacePayloads.Create(options))).Id);

    private async Task<List<string>> AskAsync(string sql)
    {
        await using var rows = await _node.QueryRawAsync(sql);
        return TextRows.Of(rows);
    }

    private static async Task RefusedAsync(string words, Func<Task> call) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<HhsException>(call)).Message, StringComparison.Ordinal);
}
