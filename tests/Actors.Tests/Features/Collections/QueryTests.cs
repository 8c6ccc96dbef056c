using System.Collections.Immutable;
using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed partial class QueryTests : TwoNodes
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_query_examples_of_the_manual_return_the_expected_items(bool isPrivate)
    {
        var node = await StartAsync();
        var todos = await node.MapAsync<Todo>("todos", isPrivate);
        await todos.PutAsync(Enumerable.Range(0, 90).Select(i => KeyValuePair.Create($"{i}", new Todo($"todo {i}", i % 2 == 0 ? "ann" : "bob", i % 3 == 0, Day(-i)))));
        var shown = new List<string>();

        var open = todos.Where(todo => todo.Owner == "ann" && !todo.Done).OrderBy(todo => todo.Due).Take(20);
        foreach (var (key, todo) in await open.ToListAsync()) Show($"{key}: {todo.Text}");
        Assert.Equal((20, "88: todo 88", "32: todo 32"), (shown.Count, shown[0], shown[^1]));

        using var stop = new CancellationTokenSource();
        var cancel = stop.Token;
        Task written = Task.CompletedTask;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var items in open.WatchAsync(cancel)) Render(items);
        });
        await written;
        Assert.Equal(["88", "86"], shown[20..]);

        var anns = todos.Where(todo => todo.Owner == "ann");
        Assert.Equal((45, true, false), (await anns.CountAsync(), await anns.AnyAsync(), await anns.Skip(45).AnyAsync()));
        Assert.Equal("todo 0", (await anns.OrderByDescending(todo => todo.Done).ThenByDescending(todo => todo.Due).FirstOrDefaultAsync())!.Text);
        Assert.Null(await anns.Where(todo => todo.Owner == "bob").FirstOrDefaultAsync());

        void Show(string line) => shown.Add(line);

        void Render(IReadOnlyList<KeyValuePair<string, Todo>> items)
        {
            shown.Add(items[0].Key);
            if (shown.Count == 21) written = todos.UpdateAsync("88", todo => todo with { Done = true });
            else stop.Cancel();
        }
    }

    [Fact]
    public void Only_comparisons_of_plain_properties_use_the_index()
    {
        string? nobody = null;
        var filter = (Todo?)null;
        string[] array = ["a"];
        IEnumerable<string> made = ["a", "b"];
        var (set, anyCase) = (new HashSet<string> { "a" }, new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" });
        var (numbers, fixedList, kinds) = (new HashSet<int> { 1 }, ImmutableList.Create(1), new[] { Kind.Bug });
        Expression<Func<Ticket, bool>>[] judged =
        [
            x => x.Text == nobody, x => null != x.Text, x => x.Text.StartsWith("ab"), x => x.Text.StartsWith('a'), x => x.Small < 3, x => 2.5m >= x.Rank,
            x => x.Kind == Kind.Bug, x => x.Kind > kinds[0], x => x.Numbered == Kind.Bug, x => x.Due < DateTime.UtcNow, x => x.Due == null, x => !x.Due.HasValue,
            x => x.Inner.Done, x => x.Inner.Owner == "ann", x => x.Field == 1, x => nobody != null || x.Rank == 1, x => x.Guarded == "",
            x => x.Text == array.Length.ToString(CultureInfo.InvariantCulture), x => x.Rank == numbers.Count,
            x => array.Contains(x.Text), x => made.Contains(x.Text), x => set.Contains(x.Text), x => numbers.Contains(x.Rank), x => fixedList.Contains(x.Rank),
            x => kinds.Contains(x.Kind), x => new[] { 1, 2 }.Contains(x.Rank),
        ];
        Expression<Func<Ticket, bool>>[] tried =
        [
            x => x.Text.Length > 2, x => x.Rank == x.Small, x => (byte)x.Rank == 1, x => x.Text.StartsWith("a", StringComparison.OrdinalIgnoreCase),
            x => anyCase.Contains(x.Text), x => array.Contains(x.Text, StringComparer.OrdinalIgnoreCase), x => "abc".Contains(x.Text), x => x.Text == filter!.Text,
            x => x.Text == "\ud83d", x => x.Doubled == 2, x => x.Clamped == 2, x => x.Lower == "a", x => x.Cents == 1, x => x.Version == "", x => x.Ignored == 1,
        ];
        var format = new ItemSerializer<Ticket>();
        Assert.All(judged, condition => Assert.Single(new QueryConditions<Ticket>([condition], format).Indexed));
        Assert.All(tried, condition => Assert.Empty(new QueryConditions<Ticket>([condition], format).Indexed));
        Assert.Equal(2, new QueryConditions<Todo>([x => x.Owner == "ann" && !x.Done], new(SnakeCaseTodos.Default.Todo)).Indexed.Length);
    }

    [Theory]
    [InlineData("{}", "Rank Kind Guarded Owner Due")]
    [InlineData("""{"Made":"2026-12-24","Kind":"bug","Rank":1,"rank":2,"Title":"a","Inner":{"null":true}}""", "Guarded Owner Due Made Title")]
    public void A_query_index_evaluates_a_condition_on_stored_JSON_only_if_the_deserialized_property_value_is_certain(string item, string certain)
    {
        var format = new ItemSerializer<Ticket>();
        (string Name, Expression<Func<Ticket, bool>> Condition)[] all =
        [
            ("Rank", x => x.Rank == 1), ("Kind", x => x.Kind == Kind.Bug), ("Guarded", x => x.Guarded == ""), ("Owner", x => x.Inner.Owner == ""),
            ("Due", x => x.Due == null), ("Made", x => x.Made == DateTime.MinValue), ("Title", x => x.Title == ""), ("Id", x => x.Id == Guid.Empty),
            ("IsTagged", x => x.IsTagged),
        ];
        byte[] text = System.Text.Encoding.UTF8.GetBytes(item);
        var sure = all.Where(each => new QueryConditions<Ticket>([each.Condition], format).Indexed[0].Field.TryAdd(text, new()));
        Assert.Equal(certain, string.Join(' ', sure.Select(each => each.Name)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Skip_and_Take_do_not_count_unreadable_or_filtered_items()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        await (await todos.RecordAsync()).SetAsync([.. Enumerable.Range(0, 40).Select(i => ($"a{i}/", (Literal)Literal.Map.Of(("Owner", "ann"), ("Text", 1))))]);
        await todos.PutAsync(Enumerable.Range(100, 100).Select(i => KeyValuePair.Create($"b{i}", new Todo($"{i}", "ann"))));
        var anns = todos.Where(todo => todo.Owner == "ann");
        Assert.Equal("b101 b102", await KeysAsync(anns.Skip(1).Take(2)));
        Assert.Equal("b199", await KeysAsync(anns.Where(todo => todo.Text.EndsWith("99", StringComparison.Ordinal)).Take(2)));
        Assert.Equal(100, await anns.CountAsync());
    }

    [Fact]
    public void An_unreadable_item_with_a_stored_Version_property_reports_the_invalid_value()
    {
        Assert.False(new ItemSerializer<Product>().TryRead(new StoredItem("pen", true, Literal.Map.Of(("Stock", "many"), ("Version", "1"))), out _, out string why));
        Assert.Contains("'many' is not a valid Int32", why, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Captured_variables_are_read_at_each_run_and_indexed_conditions_do_not_throw_on_null()
    {
        var node = await StartAsync();
        var tickets = await node.MapAsync<Ticket>("tickets");
        await (await tickets.RecordAsync()).SetAsync(("1/", Literal.Map.Of(("Text", "a"), ("Inner", Literal.Map.Of(("Owner", "ann"))))), ("2/", true));
        string start = "a";
        var query = tickets.Where(ticket => ticket.Text.StartsWith(start));
        Assert.Equal("1", await KeysAsync(query));
        start = "b";
        Assert.Equal("", await KeysAsync(query));
        Assert.Equal("1", await KeysAsync(tickets.Where(ticket => ticket.Inner.Owner != "bob")));
        Assert.Equal("2 1", await KeysAsync(tickets.OrderBy(ticket => ticket.Inner.Owner)));
        await Assert.ThrowsAsync<NullReferenceException>(() => tickets.Where(ticket => ticket.Text.Length > 0).ToListAsync());

        var numbers = await node.ListAsync<int>("numbers");
        await numbers.AddRangeAsync([3, 1, 2]);
        Assert.Equal([2, 3], (await numbers.Items.Where(number => number > 1).OrderBy(number => number).ToListAsync()).Select(item => item.Value));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Queries_over_the_limits_or_with_invalid_arguments_are_refused()
    {
        var todos = await (await StartAsync()).MapAsync<Todo>("todos");
        var most = Enumerable.Range(0, 64).Aggregate(todos.Skip(0), (query, i) => query.Where(todo => todo.Due != Day(i)));
        Assert.Empty(await most.ToListAsync());
        Assert.Equal(RejectCode.OverLimit, (await Assert.ThrowsAsync<HhsException>(() => most.Where(todo => todo.Done).ToListAsync())).Why.Code);
        Assert.Empty(await todos.Take(1_000).WatchAsync().FirstAsync());
        var refused = await Assert.ThrowsAsync<HhsException>(async () => await todos.Take(1_001).WatchAsync().FirstAsync());
        Assert.Contains("at most 1000 items", refused.Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => todos.Take(1).ThenBy(todo => todo.Due));
        Assert.Throws<ArgumentNullException>(() => todos.Where(null!));

        await todos.PutAsync("1", new("bread", "10000"));
        string[] owners = [.. Enumerable.Range(0, 10_001).Select(i => $"{i}")];
        Assert.Equal("1", await KeysAsync(todos.Where(todo => owners.Contains(todo.Owner))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_follows_a_joined_map_and_returns_counter_totals_with_versions_that_can_be_saved()
    {
        var (ann, bob) = (await (await StartAsync()).MapAsync<Product>("products"), await (await StartAsync()).MapAsync<Product>("products"));
        await ann.PutAsync("pen", new("Pen", 10));
        await using var low = bob.Where(product => product.Stock < 9).Take(5).WatchAsync(Cancel).GetAsyncEnumerator();
        Assert.Empty(await NextAsync(low));

        // These changes make a query due, which is asked while nothing of Ann's map is here.
        await bob.PutAsync("ink", new("Ink", 1));
        await bob.RemoveAsync("ink");
        await PartAsync();
        await bob.JoinAsync(await ann.InviteAsync());
        var next = NextAsync(low);
        await Assert.ThrowsAsync<ObjectNotHereException>(() => bob.Take(1).ToListAsync());
        Meet();
        await Eventually.Holds(() => IsThere(() => bob.Where(product => product.Stock == 10).AnyAsync()), "Bob has it");
        await PartAsync();
        foreach (var shop in (IReplicatedMap<Product>[])[ann, bob]) await shop.UpdateAsync("pen", pen => pen with { Stock = pen.Stock - 1 });
        Meet();
        var form = Assert.Single(await next).Value;
        Assert.Equal((8, await bob.GetAsync("pen")), (form.Stock, form));
        var saved = await bob.SaveAsync("pen", form with { Name = "Blue pen" });
        Assert.Equal(saved, Assert.Single(await NextAsync(low)).Value);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_on_a_partial_copy_returns_only_the_items_of_that_copy()
    {
        var (whole, part) = (await (await StartAsync()).MapAsync<Todo>("todos"), await (await StartAsync()).MapAsync<Todo>("todos"));
        foreach (string key in (string[])["a", "b", "c", "d"]) await whole.PutAsync(key, new(key, "ann"));
        await part.JoinPartAsync(await whole.InviteAsync(), "items b..c");
        await using var open = part.Where(todo => !todo.Done).OrderByDescending(todo => todo.Text).Take(5).WatchAsync(Cancel).GetAsyncEnumerator();
        Assert.Equal("c b", KeysOf(await NextAsync(open)));
        await whole.UpdateAsync("c", todo => todo with { Done = true });
        Assert.Equal("b", KeysOf(await NextAsync(open)));
        await part.UpdateAsync("c", todo => todo with { Done = false, Text = "a" });
        Assert.Equal("b c", KeysOf(await NextAsync(open)));
        await whole.RemoveAsync("b");
        Assert.Equal("c", KeysOf(await NextAsync(open)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_gives_a_slow_reader_the_latest_result_and_ends_when_the_node_stops()
    {
        var node = await StartAsync();
        var todos = await node.MapAsync<Todo>("todos");
        await using var all = todos.Take(5).WatchAsync(Cancel).GetAsyncEnumerator();
        Assert.Empty(await NextAsync(all));
        foreach (string key in (string[])["a", "b", "c"]) await todos.PutAsync(key, new(key, "ann"));
        Assert.Equal("a b c", KeysOf(await NextAsync(all)));
        await node.DisposeAsync();
        Assert.False(await all.MoveNextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Queries_work_on_a_fake_IReplicatedMap_and_do_not_hide_its_LINQ_methods()
    {
        var fake = new FakeMap();
        IReplicatedMap<Todo> todos = fake;
        string[] owners = ["ann", "bob"];
        var query = todos.Where(todo => owners.Contains(todo.Owner)).OrderBy(todo => todo.Text).Take(2);
        await using var answers = query.WatchAsync(Cancel).GetAsyncEnumerator();
        Assert.Empty(await NextAsync(answers));
        foreach (var (key, text, owner) in new[] { ("3", "a", "ann"), ("2", "a", "bob"), ("1", "A", "eve"), ("4", "B", "ann") }) await todos.PutAsync(key, new(text, owner));
        Assert.Equal("4 2", KeysOf(await NextAsync(answers)));
        Assert.Equal("4 2", await KeysAsync(query));
        Assert.Equal("2", KeysOf(fake.Where(item => item.Value.Text == "a").OrderBy(item => item.Key, StringComparer.Ordinal).Skip(0).Take(1)));
        Assert.Equal(2, await todos.ChangesAsync(withAll: true).Where(change => change.Item!.Owner == "ann").Take(2).CountAsync());
    }

    private static async Task<TAnswer> NextAsync<TAnswer>(IAsyncEnumerator<TAnswer> answers)
    {
        Assert.True(await answers.MoveNextAsync());
        return answers.Current;
    }

    private static async Task<string> KeysAsync<TItem>(MapQuery<TItem> query) where TItem : notnull => KeysOf(await query.ToListAsync());

    private static string KeysOf<TItem>(IEnumerable<KeyValuePair<string, TItem>> items) => string.Join(' ', items.Select(item => item.Key));

    private static DateTime Day(int number) => new DateTime(2026, 12, 24).AddDays(number);

    private sealed record Todo(string Text, string Owner, bool Done = false, DateTime Due = default);

    private sealed record Product(string Name, [Counter] int Stock, [Version] string? Version = null);

    private enum Kind { Wish, Bug }

    private sealed record Ticket(string Text, int Rank, byte Small, Kind Kind, DateTime? Due, Todo Inner, string Lower, string? Guarded, string[]? Tags,
        [Version] string? Version)
    {
        public int Field = 1;

        public string Lower { get; } = Lower?.ToLowerInvariant() ?? "";

        public string? Guarded { get; } = Guarded ?? "";

        public string Title { get; init; } = Text;

        public bool IsTagged { get; init; } = Tags?.Length > 0;

        public Guid Id { get; init; } = Guid.NewGuid();

        public DateTime Made { get; init; } = DateTime.Today;

        public int Doubled => Rank * 2;

        public int Clamped { get; init => field = Math.Min(value, 1_000_000); }

        [JsonConverter(typeof(JsonNumberEnumConverter<Kind>))]
        public Kind Numbered { get; init; }

        [JsonConverter(typeof(AsCents))]
        public decimal Cents { get; init; }

        [JsonIgnore]
        public int Ignored { get; init; }
    }

    private sealed class AsCents : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetDecimal() / 100;

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) => writer.WriteNumberValue((double)(value * 100));
    }

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
    [JsonSerializable(typeof(Todo))]
    private sealed partial class SnakeCaseTodos : JsonSerializerContext;

    /// <summary>A map as apps write one for their tests, with the members that the interface had before it had queries.</summary>
    private sealed class FakeMap : System.Collections.Concurrent.ConcurrentDictionary<string, Todo>, IReplicatedMap<Todo>
    {
        private event Action<ItemChange<Todo>>? Changed;

        public Task PutAsync(string key, Todo item, CancellationToken cancel = default)
        {
            this[key] = item;
            Changed?.Invoke(new(key, item, false));
            return Task.CompletedTask;
        }

        public Task<IReadOnlyDictionary<string, Todo>> ToDictionaryAsync(CancellationToken cancel = default) => Task.FromResult<IReadOnlyDictionary<string, Todo>>(this);

        public IAsyncEnumerable<ItemChange<Todo>> ChangesAsync(bool withAll, CancellationToken cancel = default)
        {
            var changes = System.Threading.Channels.Channel.CreateUnbounded<ItemChange<Todo>>();
            Changed += change => changes.Writer.TryWrite(change);
            foreach (var (key, item) in this) changes.Writer.TryWrite(new(key, item, false));
            return changes.Reader.ReadAllAsync(cancel);
        }

        public IAsyncEnumerable<ItemChange<Todo>> ChangesAsync(CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<string> AddAsync(Todo item, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<int> PutAsync(IEnumerable<KeyValuePair<string, Todo>> items, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<Todo?> UpdateAsync(string key, Func<Todo, Todo> change, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<bool> RemoveAsync(string key, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<Todo?> GetAsync(string key, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<int> CountAsync(CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<IReadOnlyDictionary<string, string>> UnreadableAsync(CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<IReadOnlyList<ItemConflict>> ConflictsAsync(CancellationToken cancel = default) => throw new NotSupportedException();
        public Task ResolveAsync(ItemConflict conflict, int choice, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<string> InviteAsync(CancellationToken cancel = default) => throw new NotSupportedException();
        public Task JoinAsync(string invitation, CancellationToken cancel = default) => throw new NotSupportedException();
        public Task<RecordHandle> RecordAsync(CancellationToken cancel = default) => throw new NotSupportedException();

        public Task<IReadOnlyDictionary<string, Todo>> WhereAsync<TValue>(Expression<Func<Todo, TValue>> property, TValue value, CancellationToken cancel = default) =>
            throw new NotSupportedException();
    }
}
