using System.Data.Common;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Sql.Tests;

public sealed class QueryTests : IAsyncLifetime
{
    private HhsNode _node = null!;

    private sealed record Person(string Name, string City, string Phone);

    private sealed record Order(string Person, decimal Total, bool Paid, string? Group = null);

    public async ValueTask InitializeAsync()
    {
        _node = await HhsNode.StartAsync(new());
        var people = await _node.MapAsync<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk", "0471"));
        await people.PutAsync("bob", new("Bob", "Hasselt; drop table people", "0472"));
        var orders = await _node.MapAsync<Order>("order");
        await orders.PutAsync("1", new("ann", 1.10m, Paid: true));
        await orders.PutAsync("2", new("ann", 20.50m, Paid: false, "a"));
        await orders.PutAsync("3", new("bob", 3m, Paid: true));
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_SQL_query_joins_groups_and_sorts_the_items_of_two_collections() => Assert.Equal(["Ann 21.6 2", "Bob 3 1"],
        await AskAsync($"select p.name, round(sum(o.total), 2), count(*) from people p join order_ o on o.person = p.key group by 1 order by 2 desc"));

    [Fact]
    public async Task Text_keys_and_columns_match_numbers_in_SQL_joins_and_conditions()
    {
        var (clients, bills) = (await _node.MapAsync<Person>("clients"), await _node.MapAsync<Dictionary<string, int>>("bills"));
        await clients.PutAsync("7", new("Ann", "3600", "0471"));
        await bills.PutAsync("1", new() { ["client"] = 7 });
        Assert.Equal(["Ann"], await AskAsync($"select name from bills b join clients c on b.client = c.key"));
        Assert.Equal(["Ann 0471"], await AskAsync($"select name, phone from clients where key = 7 and city = 3600 and phone <> 471"));
        Assert.Equal(["Ann"], (await clients.QueryAsync($"city = {3600} and key in (select client from bills)")).Values.Select(person => person.Name));
    }

    [Fact]
    public async Task A_SQL_query_of_an_empty_collection_returns_no_rows()
    {
        new LocalNames(_node.Journal).Assign("shopping", (await _node.Objects.CreateAsync<SetHandle>()).Id);
        Assert.Empty(await AskAsync($"select value from shopping"));
    }

    [Fact]
    public async Task Table_and_column_names_match_regardless_of_Unicode_normalization()
    {
        var sizes = await _node.MapAsync<Dictionary<string, string>>("Gro\u0308\u00dfen");
        await sizes.PutAsync("a", new() { ["\u0928\u093e\u092e"] = "Ann", ["\ufffe"] = "odd" });
        Assert.Equal(["Ann odd"], await AskAsync($"select \u0928\u093e\u092e, _ from Gr\u00f6\u00dfen"));
    }

    [Fact]
    public async Task Interpolated_strings_are_passed_as_parameters_and_numeric_looking_strings_stay_text()
    {
        string city = "Hasselt; drop table people";
        Assert.Equal(["Bob 0472"], await AskAsync($"select name, phone from people where city = {city}"));
        Assert.Equal(["text"], await AskAsync($"select distinct typeof(phone) from people"));
    }

    [Fact]
    public async Task Values_keep_their_SQL_types_and_keyword_column_names_get_an_underscore() => Assert.Equal(["real 1 "],
        await AskAsync($"select typeof(total), paid, group_ from order_ where key = '1'"));

    [Fact]
    public async Task SQL_queries_keep_their_temporary_data_in_memory() => Assert.Equal(["2"], await AskAsync($"select * from pragma_temp_store"));

    [Fact]
    public async Task Lists_sets_and_counters_can_be_queried_with_SQL()
    {
        var todo = await _node.ListAsync<Person>("to do");
        await todo.AddAsync(new("second", "", ""));
        await todo.InsertAsync(0, new("first", "", ""));
        Assert.Equal(["1 first", "2 second"], await AskAsync($"select place, name from to_do order by place"));
        Assert.Equal(["integer"], await AskAsync($"select distinct typeof(place) from to_do"));

        var set = new SetHandle(await _node.Objects.CreateAsync(SetPayloads.Create(new SetOptions { Seed = "s" }, forOriginals: true)));
        await set.AddAsync("bread");
        var counter = await _node.Objects.CreateAsync<CounterHandle>("c");
        await counter.IncrementAsync(3);
        var names = new LocalNames(_node.Journal);
        names.Assign("shopping", set.Id);
        names.Assign("visitors", counter.Id);
        Assert.Equal(["bread"], await AskAsync($"select value from shopping"));
        Assert.Equal(["3"], await AskAsync($"select value from hhs_values where name = 'visitors'"));
        Assert.Contains("hhs_values", await WhyNotAsync("select * from visitors"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task LIKE_upper_lower_and_NOCASE_handle_letters_outside_ASCII()
    {
        var names = new SetHandle(await _node.Objects.CreateAsync(SetPayloads.Create(new SetOptions { Seed = "names" }, forOriginals: true)));
        new LocalNames(_node.Journal).Assign("names", names.Id);
        foreach (string name in (string[])["Élodie", "E\u0301tienne", "zoe", "Öz", "anna", "Elsa", "elodie", "100%", "😀!"]) await names.AddAsync(name);
        Assert.Equal(["Élodie"], await AskAsync($"select value from names where value like 'é%' and value not like 'éT_E%'"));
        Assert.Equal(["zoe", "Öz"], await AskAsync($"select value from names where value like '%Z%' order by value"));
        Assert.Equal(["100%"], await AskAsync($"select value from names where value like '%\\%' escape '\\'"));
        Assert.Equal(["😀!"], await AskAsync($"select value from names where value like '_!'"));
        Assert.Equal(["ÖZ öz"], await AskAsync($"select upper(value), lower(value) from names where value = 'Öz'"));
        Assert.Equal(["100%", "anna", "elodie", "Élodie", "Elsa", "E\u0301tienne", "Öz", "zoe", "😀!"],
            await AskAsync($"select value from names order by value collate nocase"));
        Assert.Equal(["1"], await AskAsync($"select count(*) from names where value = 'ÉLODIE' collate nocase"));
        Assert.Equal([" 1"], await AskAsync($"select null like 'a', 45.5 like '45%'"));
    }

    [Fact]
    public async Task Objects_in_a_transaction_space_are_SQL_tables_named_after_the_space_and_the_object()
    {
        var space = await _node.Objects.CreateAsync<SpaceHandle>("theatre");
        new LocalNames(_node.Journal).Assign("theatre", space.Id);
        var guests = await space.AddMapAsync<Person>("guests");
        var (seats, queue, sold) = (await space.AddRecordAsync("seats"), await space.AddListAsync("queue"), await space.AddCounterAsync("sold"));
        await space.TransactAsync(tx => tx.Put(guests, "ann", new("Ann", "Genk", "")).Set(seats, "12", "ann").Insert(queue, 0, "bob", "eve").Increment(sold, 1));
        Assert.Equal(["12 Ann"], await AskAsync($"select s.key, g.name from theatre_seats s join theatre_guests g on g.key = s.value"));
        Assert.Equal(["1 bob", "2 eve"], await AskAsync($"select place, value from theatre_queue order by place"));
        Assert.Contains("hhs_values where name = 'theatre_sold'", await WhyNotAsync("select * from theatre_sold"), StringComparison.Ordinal);
        Assert.Contains("no object here", await WhyNotAsync("select * from theatre_none"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_SQL_query_is_refused_with_the_cause()
    {
        Assert.Contains("there are order_, people, hhs_values", await WhyNotAsync("select * from persons"), StringComparison.Ordinal);
        Assert.Contains("no such column: nme", await WhyNotAsync("select nme from people"), StringComparison.Ordinal);
        Assert.Contains("syntax error", await WhyNotAsync("selec"), StringComparison.Ordinal);
        Assert.Contains("'order' is order_ in SQL", await WhyNotAsync("select * from order"), StringComparison.Ordinal);
        Assert.Equal(["3"], await AskAsync($"select count(*) from \"order\""));
        Assert.Contains("readonly", await WhyNotAsync("delete from people"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_endless_SQL_query_can_be_cancelled()
    {
        using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            _node.QueryRawAsync("with recursive n(i) as (select 1 union all select i + 1 from n) select count(*) from n, people", cancel: soon.Token));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_SQL_query_can_be_cancelled_while_it_computes_its_second_row(bool byTheRead)
    {
        using var soon = new CancellationTokenSource();
        await using var rows = await _node.QueryRawAsync($"{Endless} select i from n where i = 1", cancel: byTheRead ? default : soon.Token);
        Assert.True(await rows.ReadAsync());
        soon.CancelAfter(TimeSpan.FromMilliseconds(20));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Run(() => rows.ReadAsync(byTheRead ? soon.Token : default)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Closing_a_SQL_reader_does_not_wait_for_a_remaining_endless_statement()
    {
        var rows = await _node.QueryRawAsync($"select 1; {Endless} select count(*) from n");
        await Task.Run(rows.Close);
        Assert.True(rows.IsClosed);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("select i, printf('%2000d', i) from n order by 2")]
    [InlineData("select distinct printf('%2000d', i) from n")]   // rows come, and all are remembered
    [InlineData("select group_concat(printf('%2000d', i)) from n, people")]
    public async Task A_SQL_query_that_exceeds_the_memory_limit_is_refused(string sql)
    {
        await using var tables = await MemoryTables.OpenAsync(_node);
        tables.BytesMax = 8 << 20;
        var refused = await Assert.ThrowsAsync<HhsException>(async () =>
        {
            await using var rows = await tables.QueryAsync($"{Endless} {sql}", [], default);
            while (await rows.ReadAsync()) Assert.NotNull(rows.GetValue(0));
        });
        Assert.Contains("more than 8 MiB of memory", refused.Message, StringComparison.Ordinal);
        Assert.Contains("longer than 64 MiB", await WhyNotAsync("select zeroblob(900000000)"), StringComparison.Ordinal);
    }

    private const string Endless = "with recursive n(i) as (select 1 union all select i + 1 from n)";

    [Fact]
    public async Task Log_record_properties_named_key_and_author_get_an_underscore_instead_of_replacing_the_entry_columns()
    {
        var log = await _node.Objects.CreateAsync<LogHandle>("books");
        var entry = await log.AppendAsync(Literal.Map.Of(("author", "Lispector"), ("key", "A 12"), ("title", "Agua viva")));
        new LocalNames(_node.Journal).Assign("books", log.Id);
        Assert.Equal([$"{entry} A 12 Lispector Agua viva"], await AskAsync($"select key, key_, author_, title from books"));
    }

    private enum Size { Small, Large }

    private sealed record Visit(Guid Id, DateTimeOffset At, Size Size, decimal Price, string Version, bool Done = false, string[]? Tags = null);

    [Fact]
    public async Task Interpolated_parameters_of_many_types_match_the_values_that_the_app_stored()
    {
        var visits = await _node.MapAsync<Visit>("visits");
        Assert.Empty(await visits.QueryAsync($"done = {true} and price > {1}"));
        var (one, two) = (new Visit(Guid.NewGuid(), DateTimeOffset.UtcNow, Size.Small, 1.10m, "1.10"), new Visit(Guid.NewGuid(), DateTimeOffset.UtcNow.AddDays(1), Size.Large, 10m, "2.20"));
        await visits.PutAsync("1", one);
        await visits.PutAsync("2", two);
        Assert.Equal(["1"], (await visits.QueryAsync($"id = {one.Id}")).Keys);
        Assert.Equal(["2"], (await visits.QueryAsync($"at > {one.At}")).Keys);
        Assert.Equal(["2"], (await visits.QueryAsync($"size = {Size.Large}")).Keys);
        Assert.Equal(["2"], (await visits.QueryAsync($"price > {1.10m}")).Keys);
        Assert.Equal(["1"], (await visits.QueryAsync($"version = {"1.10"} and done = {false}")).Keys);
        Assert.Equal(["2", "1"], (await visits.QueryAsync($"order by price desc")).Keys);
        Assert.Equal(["1"], (await visits.QueryAsync($"key in (select value from json_each({(string[])["1", "3"]}))")).Keys);
        Assert.Equal(["1"], (await visits.QueryAsync($"price < (select avg(price) from visits)")).Keys);
        Assert.Contains("no such column: prise", (await Assert.ThrowsAsync<HhsException>(() => visits.QueryAsync($"prise > 1"))).Message, StringComparison.Ordinal);
        Assert.Equal(["ann"], await AskAsync($"select person from order_ where total > {10m}"));
    }

    [Fact]
    public async Task QueryAsync_works_on_encrypted_maps_maps_of_primitives_and_the_items_of_a_list()
    {
        var notes = await _node.MapAsync<Person>("my notes", isPrivate: true);
        await notes.PutAsync("a", new("Ann", "Genk", ""));
        Assert.Equal(["a"], (await notes.QueryAsync($"""city like {"ge%"} and exists (select 1 from people where people.name = my_notes.name)""")).Keys);

        var (texts, flags, loose) = (await _node.MapAsync<string>("texts"), await _node.MapAsync<bool>("flags"), await _node.MapAsync<Dictionary<string, int>>("loose"));
        await texts.PutAsync("a", "b");
        await flags.PutAsync([new("a", true), new("b", false)]);
        await loose.PutAsync([new("a", new() { ["n"] = 1 }), new("b", new() { ["n"] = 2, ["m"] = 3 })]);
        Assert.Equal(["b"], (await texts.QueryAsync($"value = {"b"}")).Values);
        Assert.Equal(["a"], (await flags.QueryAsync($"value")).Keys);
        Assert.Equal(["b"], (await loose.QueryAsync($"where n = {2L} and m = {3}")).Keys);

        var list = await _node.ListAsync<Person>("list");
        await list.AddRangeAsync([new("Eve", "", ""), new("Dan", "", "")]);
        Assert.Equal(["Dan", "Eve"], (await list.Items.QueryAsync($"ORDER BY name")).Values.Select(person => person.Name));
    }

    private async Task<string> WhyNotAsync(string sql) => (await Assert.ThrowsAsync<HhsException>(() => _node.QueryRawAsync(sql))).Message;

    private async Task<List<string>> AskAsync(FormattableString sql)
    {
        await using var rows = await _node.QueryAsync(sql);
        var read = new List<string>();
        while (await rows.ReadAsync()) read.Add(string.Join(' ', Enumerable.Range(0, rows.FieldCount).Select(i => FormattableString.Invariant($"{rows.GetValue(i)}"))));
        return read;
    }
}
