using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.History;

/// <summary>Who wrote what, and when, on a node whose clock the test sets.</summary>
public sealed class HistoryTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Start = new(2024, 1, 15, 10, 0, 0, TimeSpan.Zero);

    private readonly HandClock _clock = new();
    private HhsNode _node = null!;

    private sealed record Todo(string Title, bool Done);

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new() { Name = "Ann", Clock = _clock });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task History_lists_a_write_made_after_a_five_minute_pause_as_a_new_change(bool isPrivate)
    {
        var text = new TextHandle(await CreateAsync(TextPayloads.Create("t"), isPrivate));
        Assert.Empty(await text.Object.HistoryAsync());
        await TypeAsync(text, minute: 0, name: null, index: 0, "one");
        await TypeAsync(text, minute: 4, name: null, 3, " two");
        var last = await TypeAsync(text, minute: 9, name: null, index: 7, " three");

        var history = await text.Object.HistoryAsync();
        Assert.Equal(["9-9 Ann 1", "0-4 Ann 2"], history.Select(Told));
        Assert.Equal((last, history[1].Version, Position.Of(text.Id)), (history[0].Last, history[0].Before, history[1].Before));
        Assert.Equal("one two", await text.TextAsync(history[1].Version));
        Assert.Equal([new(7, 0, " three")], (await text.CompareAsync(history[0].Before, history[0].Version)).Splices);
        Assert.Equal([new(7, 6, "")], (await text.CompareAsync(history[0].Version, history[0].Before)).Splices);
        Assert.True((await text.CompareAsync(history[0].Version, history[0].Version)).IsEmpty);
        var person = isPrivate ? (await text.Object.MembersAsync())[0].Person : (Model.Identity.KeyId?)null;
        Assert.Equal([new(7, "Ann", person, At(4)), new(6, "Ann", person, At(9))], await text.AuthorsAsync());
        string stored = string.Concat(await text.Object.LogAsync().Select(entry => entry.Payload.ToString()).ToListAsync());
        Assert.Equal(!isPrivate, stored.Contains("~Ann", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task Reverting_one_persons_sentence_keeps_the_sentences_of_others(bool isPrivate)
    {
        var text = new TextHandle(await CreateAsync(TextPayloads.Create("t"), isPrivate));
        await TypeAsync(text, minute: 0, name: null, index: 0, "one");
        await TypeAsync(text, minute: 1, "Bob", 3, " two");
        await TypeAsync(text, minute: 2, name: null, index: 7, " three");
        var person = isPrivate ? (await text.Object.MembersAsync())[0].Person : (Model.Identity.KeyId?)null;
        Assert.Equal([new(3, "Ann", person, At(0)), new(4, "Bob", person, At(1)), new(6, "Ann", person, At(2))], await text.AuthorsAsync());

        var history = await text.Object.HistoryAsync();
        Assert.Equal(["2-2 Ann 1", "1-1 Bob 1", "0-0 Ann 1"], history.Select(Told));
        await text.Object.RevertAsync(history[1]);

        Assert.Equal("one three", await text.TextAsync());
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task Two_writers_without_names_or_signatures_have_separate_changes(bool usesEditor)
    {
        await using HhsNode ann = await HhsNode.StartAsync(new() { Clock = _clock }), bob = await HhsNode.StartAsync(new() { Clock = _clock });
        var hers = await ann.Objects.CreateAsync<TextHandle>();
        await TypeLettersAsync(hers, "ab");
        await bob.Runtime.Host.ImportAsync(hers.Id, await hers.Object.LogAsync().ToListAsync());
        var his = await bob.OpenAsync<TextHandle>(hers.Id);
        await TypeLettersAsync(his, "xyz");

        var history = await his.Object.HistoryAsync();
        Assert.Equal([3, 2], history.Select(change => change.Entries));
        await his.Object.RevertAsync(history[0]);

        Assert.Equal("ba", await his.TextAsync());

        async Task TypeLettersAsync(TextHandle text, string letters)
        {
            foreach (char letter in letters)
            {
                var shown = (await text.Object.StatusAsync()).Frontier;
                await text.EditAsync(shown, [new(0, 0, $"{letter}")], length: null, usesEditor ? new string(letter, 8) : null, CancellationToken.None);
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_groups_at_most_one_hour_of_writes_into_one_change()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        for (int minute = 0; minute <= 64; minute += 4) await TypeAsync(text, minute, name: null, index: 0, "x");
        Assert.Equal(["60-64 Ann 2", "0-56 Ann 15"], (await text.Object.HistoryAsync()).Select(Told));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_lists_a_write_after_its_predecessors_and_shows_no_time_for_a_missing_or_future_timestamp()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await TypeAsync(text, minute: 20, name: null, index: 0, "a");
        await text.Object.ApplyAsync(new ObjectMessages.Marked("of an earlier release", new TextMessages.Insert(0, "b")));
        await TypeAsync(text, minute: 0, "Slow", 0, "c");
        await TypeAsync(text, minute: int.MaxValue, "Liar", 0, "d");
        await TypeAsync(text, minute: 40, name: null, index: 0, "e");
        Assert.Equal(["40-40 Ann 1", "- Liar 1", "0-0 Slow 1", "-  1", "20-20 Ann 1"], (await text.Object.HistoryAsync()).Select(Told));
        Assert.Equal([At(40), null, At(0), null, At(20)], (await text.AuthorsAsync()).Select(part => part.Time));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_arrives_late_is_placed_in_the_history_by_its_time()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        var first = await TypeAsync(text, minute: 0, name: null, index: 0, "a");
        await TypeAsync(text, minute: 20, name: null, index: 1, "c");
        await TypeAsync(text.At([first]), minute: 10, "Bob", 0, "b");
        var history = await text.Object.HistoryAsync();
        Assert.Equal(["20-20 Ann 1", "10-10 Bob 1", "0-0 Ann 1"], history.Select(Told));
        Assert.Equal(("bac", "ba"), (await text.TextAsync(history[0].Version), await text.TextAsync(history[0].Before)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task FindChange_returns_the_change_up_to_the_given_entry_without_later_writes()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await TypeAsync(text, minute: 0, name: null, index: 0, "a");
        var listed = await TypeAsync(text, minute: 1, name: null, index: 1, "b");
        await TypeAsync(text, minute: 2, "Bob", 2, "c");
        await TypeAsync(text, minute: 30, "Bob", 3, "d");
        Assert.Equal("0-1 Ann 2", Told(await text.Object.FindChangeAsync(listed.Short)));
        foreach (var (entry, says) in new[] { (listed.Short[..5], "too short"), ("~~~~~~", "is not an entry"), (text.Id.ToString(), "is not an entry") })
            Assert.Contains(says, (await Assert.ThrowsAsync<HhsException>(() => text.Object.FindChangeAsync(entry))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Removing_a_member_of_an_encrypted_object_does_not_appear_in_or_alter_the_history()
    {
        await using var bob = await HhsNode.StartAsync(new());
        var text = new TextHandle(await CreateAsync(TextPayloads.Create("t"), isPrivate: true));
        await text.Object.AddMemberAsync(await bob.Devices.CardAsync());
        await TypeAsync(text, minute: 0, name: null, index: 0, "a");
        await text.Object.RemoveMemberAsync((await text.Object.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person);
        await TypeAsync(text, minute: 10, name: null, index: 1, "b");
        var history = await text.Object.HistoryAsync();
        Assert.Equal(["10-10 Ann 1", "0-0 Ann 1"], history.Select(Told));
        Assert.Equal(("", "a"), (await text.TextAsync(history[1].Before), await text.TextAsync(history[0].Before)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Items_of_lists_and_maps_have_authors()
    {
        var list = await _node.Objects.CreateAsync<SequenceHandle>();
        await list.InsertAsync(0, "a", "b");
        _clock.Minute = 1;
        await list.Object.ApplyAsync(new SequenceMessages.Insert(2, "c"), new Byline("Bob"));
        await list.MoveAsync(2, 0);
        Assert.Equal([new("Bob", null, At(1)), new("Ann", null, At(0)), new("Ann", null, At(0))], await list.AuthorsAsync());

        var todos = await _node.MapAsync<Todo>("todos");
        foreach (string key in (string[])["kept", "changed", "gone"]) await todos.PutAsync(key, new(key, false));
        _clock.Minute = 2;
        await todos.UpdateAsync("changed", todo => todo with { Done = true });
        await todos.RemoveAsync("gone");
        Assert.Equal([("kept", At(1)), ("changed", At(2))], (await todos.AuthorsAsync()).Select(item => (item.Key, item.Value.Time!.Value)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_to_a_nested_object_has_exactly_one_timestamp()
    {
        var record = await _node.Objects.CreateAsync<RecordHandle>();
        var inRecord = await record.AddNestedAsync("n", CounterPayloads.Create("n"));
        var set = await CreateAsync(SetPayloads.Create(new() { Seed = "s", ContentType = CounterType.Id }), isPrivate: false);
        var inSet = await set.NestedAsync(await set.ApplyAsync(new SetMessages.Add(CounterPayloads.Create("n"))));
        foreach (var (root, counter) in new[] { (record.Object, inRecord), (set, inSet) })
        {
            await counter.ApplyAsync(new CounterMessages.Increment(1));
            Assert.Equal(2, (await root.LogAsync().LastAsync()).Payload.ToString().Split("nonce").Length);
            Assert.Equal(["0-0 Ann 1"], (await counter.HistoryAsync()).Select(Told));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Consecutive_increments_share_a_nonce_and_identical_increments_in_the_same_millisecond_all_count()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        for (int i = 0; i < 3; i++) await counter.Object.ApplyAsync(new CounterMessages.Increment(1));
        Assert.Single(await counter.Object.LogAsync().Skip(1).Select(entry => ((Literal.Map)entry.Payload).Text("nonce")).Distinct().ToListAsync());
        foreach (var version in await counter.Object.LogAsync().Select(entry => entry.Hash).Reverse().ToListAsync())
        {
            for (int i = 0; i < 2; i++) await counter.Object.At([version]).ApplyAsync(new CounterMessages.Increment(1));
        }
        Assert.Equal(11, await counter.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_reports_the_key_of_the_writer_for_signed_writes()
    {
        var space = await _node.Objects.CreateAsync<SpaceHandle>();
        await space.AddCounterAsync("stock");
        Assert.Equal([new("Ann", _node.KeyId)], Assert.Single(await space.Object.HistoryAsync()).By);
        var caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await caps.Object.ApplyAsync(new CapabilityMessages.AddIdentity(Model.Identity.SecretKey.Generate(SystemRandom.Instance).PublicKey));
        var change = Assert.Single(await caps.Object.HistoryAsync());
        Assert.Equal((null, new ChangeAuthor(null, _node.KeyId)), (change.Ended, Assert.Single(change.By)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Settings_set_the_writer_name_and_turn_off_timestamps()
    {
        await using var node = await HhsNode.StartAsync(HhsSettings.FromConfig("hhs { name = \"J. Doe\\u001b[2J\", times = off }"));
        var counter = await node.Objects.CreateAsync<CounterHandle>();
        await counter.Object.ApplyAsync(new CounterMessages.Increment(1));
        Assert.Matches("^AAAAAAAA.{8}~J. Doe.2J$", ((Literal.Map)(await counter.Object.LogAsync().LastAsync()).Payload).Text("nonce"));
        Assert.Equal(["- J. Doe[2J 1"], (await counter.Object.HistoryAsync()).Select(Told));
        // SQL tables know their edits by a point in the nonce.
        Assert.Empty((await counter.Object.AskAsync<TableMessages.Names>(new TableMessages.NamedSince([]))).Entries!);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(/* isPrivate */ false, /* isNested */ false)]
    [InlineData(/* isPrivate */ false, /* isNested */ true)]
    [InlineData(/* isPrivate */ true, /* isNested */ false)]
    [InlineData(/* isPrivate */ true, /* isNested */ true)]
    public async Task Replaying_the_changes_of_a_random_history_rebuilds_the_text_at_any_page_size(bool isPrivate, bool isNested)
    {
        for (int seed = 0; seed < 2; seed++) await CheckRandomAsync(seed, isPrivate, isNested);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(/* isPrivate */ false, /* isNested */ false)]
    [InlineData(/* isPrivate */ false, /* isNested */ true)]
    [InlineData(/* isPrivate */ true, /* isNested */ false)]
    [InlineData(/* isPrivate */ true, /* isNested */ true)]
    public async Task Replaying_the_changes_of_a_random_history_rebuilds_the_text_for_many_seeds(bool isPrivate, bool isNested)
    {
        for (int seed = 100; seed < 100 + Edition.Of(60, small: 10); seed++) await CheckRandomAsync(seed, isPrivate, isNested);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_history_page_has_a_bounded_size_with_many_concurrent_writes()
    {
        var counter = (await _node.Objects.CreateAsync<CounterHandle>()).Object;
        var writes = Enumerable.Range(0, 500).Select(i => new ObjectMessages.At([counter.Id], new ObjectMessages.Marked(
            new Stamp(At(10 * i).ToUnixTimeMilliseconds(), "00000000", null).ToNonce(), new CounterMessages.Increment(1))));
        await Task.WhenAll(writes.Select(write => counter.ApplyAsync(write)));
        var page = await counter.HistoryAsync();
        Assert.InRange(page.Sum(change => change.Version.Count), 1, 100_000);
        Assert.Equal(At(10 * (499 - page.Count)), (await counter.HistoryAsync(page[^1].Before))[0].Ended);
    }

    private async Task CheckRandomAsync(int seed, bool isPrivate, bool isNested)
    {
        const int Writes = 30;
        var random = new Random(seed);
        var root = await CreateAsync(isNested ? RecordPayloads.Create($"{seed}") : TextPayloads.Create($"{seed}"), isPrivate);
        var text = new TextHandle(isNested ? await new RecordHandle(root).AddNestedAsync("t", TextPayloads.Create("t")) : root);
        List<Position> versions = [[text.Id]];
        for (int i = 0; i < Writes; i++)
        {
            var seen = text.At(versions[^random.Next(1, Math.Min(6, versions.Count + 1))]);
            int minute = random.Next(8) == 0 ? int.MaxValue : (3 * i) + random.Next(-10, 10);
            char letter = (char)('A' + i);
            var entry = await TypeAsync(seen, minute, $"{letter}", random.Next((await seen.TextAsync()).Length + 1), $"{letter}");
            if (isNested && random.Next(2) == 0) entry = await root.At([entry]).ApplyAsync(new RecordMessages.Set(("other", i)));
            versions.Add(random.Next(3) == 0 ? (await root.StatusAsync()).Frontier : [entry]);
        }
        string whole = await text.TextAsync();
        Assert.Equal(whole, string.Concat((await text.AuthorsAsync()).Select(part => part.Name)));
        foreach (int size in (int[])[1, 7, 10_000])
        {
            var changes = new List<HistoryChange>();
            while (await text.Object.AskAsync<IReadOnlyList<HistoryChange>>(new Page(size), changes.LastOrDefault()?.Before) is [_, ..] page)
                changes.AddRange(page);
            string shown = "";
            foreach (var change in Enumerable.Reverse(changes))
            {
                Assert.Equal((seed, shown), (seed, await text.TextAsync(change.Before)));
                var splices = (await text.CompareAsync(change.Before, change.Version)).Splices;
                Assert.Equal(change.By.Select(by => by.Name![0]).Order(), splices.SelectMany(splice => splice.Inserted).Order());
                shown = splices.Reverse().Aggregate(shown, (old, splice) => old.Insert(splice.Index, splice.Inserted));
                if (size > Writes) Assert.Equal(change.Version, (await text.Object.FindChangeAsync(change.Last.Short)).Version);
            }
            Assert.Equal((seed, whole, Writes), (seed, shown, changes.Sum(change => change.Entries)));
        }
    }

    private Task<ObjectHandle> CreateAsync(Literal.Map create, bool isPrivate) =>
        _node.Objects.CreateAsync(new ObjectsProtocol.Create(create) { IsPrivate = isPrivate });

    private Task<ContentHash> TypeAsync(TextHandle text, int minute, string? name, int index, string typed)
    {
        _clock.Minute = minute;
        return text.Object.ApplyAsync(new TextMessages.Insert(index, typed), new Byline(name));
    }

    private static DateTimeOffset At(int minute) => Start.AddMinutes(minute);

    private static string Told(HistoryChange change) =>
        $"{(change.Began - Start)?.TotalMinutes}-{(change.Ended - Start)?.TotalMinutes} {string.Join(',', change.By.Select(by => by.Name))} {change.Entries}";

    private sealed record Page(int Entries) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) =>
            new Timeline(target, at, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), Entries).Changes();
    }

    private sealed class HandClock : TimeProvider
    {
        public int Minute { get; set; }

        public override DateTimeOffset GetUtcNow() => At(Minute);
    }
}
