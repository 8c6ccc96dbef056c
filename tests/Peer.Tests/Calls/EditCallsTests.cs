using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>The calls of editors: <c>edit</c> and cursors.</summary>
public sealed class EditCallsTests : IAsyncLifetime
{
    private readonly MemoryJournal _store = new();
    private LoopPeer _tab = null!;
    private Literal _id = null!;
    private Literal[] _path = [];
    private int _stamps;

    public static TheoryData<bool, bool> Kinds => new() { { false, false }, { false, true }, { true, false }, { true, true } };

    public ValueTask InitializeAsync()
    {
        _tab = new(_store, WebSocketFrames.ConnectAsync);
        return default;
    }

    public ValueTask DisposeAsync() => _tab.DisposeAsync();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [MemberData(nameof(Kinds))]
    public async Task Random_edits_of_three_editors_are_stored_as_typed_and_the_returned_splices_lead_to_the_merged_text(bool isPrivate, bool isNested)
    {
        for (int seed = 0; seed < 3; seed++) await TypeAtRandomAsync(seed, isPrivate, isNested, rounds: 40);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    [MemberData(nameof(Kinds))]
    public async Task Random_typing_in_several_text_editors_converges_to_the_same_text_for_many_seeds(bool isPrivate, bool isNested)
    {
        for (int seed = 100; seed < 100 + Edition.Of(100, small: 15); seed++) await TypeAtRandomAsync(seed, isPrivate, isNested, rounds: 80);
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Kinds))]
    public async Task An_edit_that_is_repeated_after_a_restart_of_the_peer_is_not_written_twice(bool isPrivate, bool isNested)
    {
        var shown = await MakeAsync("one two three", isPrivate, isNested);
        TextSplice[] typed = [new(0, 3, "1"), new(8, 5, "3")];
        var first = await EditAsync(shown, typed, "AAAAAAAB");
        await EditAsync(shown, [new(4, 0, "and ")]);
        await _tab.DisposeAsync();
        await InitializeAsync();

        var again = await EditAsync(shown, typed, "AAAAAAAB");
        Assert.Equal(first.Written, again.Written);
        Assert.Equal([new(2, 0, "and ")], again.Splices);
        Assert.Equal("1 and two 3", await TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_retried_text_edit_returns_its_first_result_and_reports_a_later_edit_with_the_same_stamp_as_a_remote_change()
    {
        var shown = await MakeAsync("");
        var first = await EditAsync(shown, [new(0, 0, "mine")], "AAAAAAAB");
        await EditAsync(first.Written, [new(4, 0, " copied")], "AAAAAAAB");
        var again = await EditAsync(shown, [new(0, 0, "mine")], "AAAAAAAB");
        Assert.Equal(first.Written, again.Written);
        Assert.Equal([new(4, 0, " copied")], again.Splices);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_paste_larger_than_one_operation_is_written_completely_and_only_once(bool isPrivate)
    {
        var shown = await MakeAsync("[old] [older]", isPrivate);
        await EditAsync(shown, [new(0, 0, "> ")]);
        string pasted = new string('a', TextPayloads.UnitsMax - 1) + "😀" + new string('b', TextPayloads.UnitsMax);
        TextSplice[] typed = [new(1, 3, pasted), new(7, 5, pasted + "!")];
        for (int attempt = 0; attempt < 2; attempt++)
        {
            var edit = await EditAsync(shown, typed, "AAAAAAAB");
            Assert.Equal($"[{pasted}] [{pasted}!]", await TextAsync(edit.Written));
            Assert.Equal([new(0, 0, "> ")], edit.Splices);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_inserts_before_and_after_a_replaced_word_stay_on_their_sides()
    {
        for (int round = 0; round < 8; round++)   // inserts at one place are ordered by their hashes
        {
            var shown = await MakeAsync("a world");
            await EditAsync(shown, [new(2, 0, "big "), new(7, 0, "!")]);
            await EditAsync(shown, [new(2, 5, "house")]);
            Assert.Equal("a big house!", await TextAsync());
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(2, 0, "x", "between the halves")]
    [InlineData(2, 2, "x", "between the halves")]
    [InlineData(1, 1, "", "between the halves")]
    [InlineData(5, 0, "x", "outside the text")]
    [InlineData(3, int.MaxValue, "", "outside the text")]
    [InlineData(3, -1, "", "outside the text")]
    [InlineData(0, 0, "x", "before the end of the one before")]
    public async Task One_invalid_splice_refuses_the_whole_edit(int index, int removed, string inserted, string why)
    {
        var shown = await MakeAsync("a😀b");
        var refused = await Assert.ThrowsAsync<HhsException>(() => EditAsync(shown, [new(0, 1, "fine"), new(index, removed, inserted)]));
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Assert.Equal("a😀b", await TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_text_edit_from_JavaScript_is_refused_with_an_invalid_stamp_version_splice_or_object_type()
    {
        var shown = await MakeAsync("text");
        await Assert.ThrowsAsync<HhsException>(() => EditAsync(shown, [new(0, 0, "x")], "short"));
        await Assert.ThrowsAsync<HhsException>(() => EditAsync(Position.Empty, [new(0, 0, "x")]));
        await Assert.ThrowsAsync<HhsException>(() => EditAsync([default], []));
        await Assert.ThrowsAsync<HhsException>(() => DoAsync("text.edit", ("at", CallResults.Version(shown)), ("stamp", "AAAAAAAB"), ("splices", CallResults.List([1]))));
        _id = ((Literal.Map)await CallTable.InvokeAsync(_tab, "peer.create", Literal.Map.Of(("type", "list"))))["id"]!;
        await Assert.ThrowsAsync<HhsException>(() => EditAsync(Position.Empty, []));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_whose_text_length_does_not_match_its_version_cannot_write_and_receives_the_whole_text()
    {
        var shown = await MakeAsync("one two");
        var refused = await Assert.ThrowsAsync<HhsException>(() => EditAsync(shown, [new(0, 3, "")], length: 3));
        Assert.Equal(RejectCode.Declined, refused.Why.Code);
        Assert.Equal([new(0, 3, "one two")], (await EditAsync(shown, [], length: 3)).Splices);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_opened_before_a_permission_was_granted_can_write_after_the_grant()
    {
        await using var owner = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var team = await owner.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [] });
        await team.AddIdentityAsync(_tab.Identity.PublicKey);
        var notes = await owner.Objects.CreateAsync<TextHandle>(authority: team.Require(("insert", "write")));
        await notes.Object.AdvanceReferenceAsync();
        _tab.AddPeer(owner.Address());
        _id = CallResults.Of(notes.Id);
        await ComeUpAsync();
        var shown = (await EditAsync(Position.Empty, [])).Version;
        var refused = await Assert.ThrowsAsync<HhsException>(() => EditAsync(shown, [new(0, 0, "early")]));
        Assert.Contains("does not have capability 'write'", refused.Message, StringComparison.Ordinal);

        await team.GrantAsync(_tab.Identity.KeyId, "write");
        await notes.Object.AdvanceReferenceAsync();
        await ComeUpAsync();
        for (int attempt = 0; attempt < 2; attempt++) Assert.Empty((await EditAsync(shown, [new(0, 0, "granted")], "AAAAAAAB")).Splices);
        Assert.Equal("granted", await TextAsync());

        async Task ComeUpAsync()
        {
            await DoAsync("object.whenHere");
            var frontier = (await notes.Object.StatusAsync()).Frontier;
            await Eventually.Holds(async () => frontier.Equals((await (await _tab.FollowAsync(notes.Id)).StatusAsync()).Frontier), "the page has all");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_based_on_a_version_from_before_the_removal_of_a_member_is_still_written()
    {
        await using var other = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        await MakeAsync("secret", isPrivate: true);
        await DoAsync("members.add", ("card", await CallTable.InvokeAsync(other, "person.card", Literal.Map.Empty)));
        var shown = (await EditAsync(Position.Empty, [])).Version;
        var writer = Items(await DoAsync("members.all")).Cast<Literal.Map>().Single(one => one.Text("right") == "write");
        await DoAsync("members.remove", ("key", writer["person"]!));
        await EditAsync((await EditAsync(shown, [])).Version, [new(0, 0, "top ")]);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            var edit = await EditAsync(shown, [new(0, 1, "S"), new(6, 0, "s")], "AAAAAAAB");
            Assert.Equal("Secrets", await TextAsync(edit.Written));
            Assert.Equal(await TextAsync(), Applied("Secrets", edit.Splices));
            Assert.Equal(11, (await TextAsync()).Length);
        }
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Kinds))]
    public async Task A_cursor_follows_its_character_and_has_no_index_in_versions_before_that_character(bool isPrivate, bool isNested)
    {
        var before = await MakeAsync("one", isPrivate, isNested);
        var shown = (await EditAsync(before, [new(3, 0, " two")])).Version;
        Literal[] cursors =
            [await CursorAsync(0, next: false), await CursorAsync(7, next: true), await CursorAsync(4, next: false), await CursorAsync(4, next: true)];
        Assert.Equal([CallResults.List(["R"]), CallResults.List(["L"])], cursors[..2]);

        var typed = await EditAsync(shown, [new(0, 0, "> "), new(4, 0, "and ")]);
        Assert.Equal(CallResults.List([0, 13, 6, 10]), await IndicesAsync(at: null, cursors));
        Assert.Equal(CallResults.List([0, 3, CallResults.Null, CallResults.Null]), await IndicesAsync(before, cursors));
        await EditAsync(typed.Version, [new(2, 11, "")]);
        Assert.Equal(CallResults.List([0, 2, 2, 2]), await IndicesAsync(at: null, cursors));

        Task<Literal> CursorAsync(int index, bool next) => DoAsync("text.cursor", ("at", CallResults.Version(shown)), ("index", index), ("stickToNext", next));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_malformed_cursor_has_no_index_and_a_cursor_never_splits_a_surrogate_pair()
    {
        var entry = CallResults.Of((await MakeAsync("😀"))[0]);
        Literal[] wrong =
        [
            5, "R", CallResults.List([]), CallResults.List(["X"]), CallResults.List([entry, "R"]), CallResults.List([entry, -1, "R"]), CallResults.List([entry, 2, "R"]),
            CallResults.List([entry, int.MaxValue - 1, "R"]), CallResults.List([entry, 0.5, "L"]), CallResults.List([_id, 0, "L"]), CallResults.List([entry, 0, 0, "L"]),
        ];
        var later = CallResults.Of((await EditAsync([ContentHash.Parse(((Literal.String)entry).Value)], [new(2, 0, "!")])).Written[0]);
        Assert.All(Items(await IndicesAsync(at: null, [.. wrong, CallResults.List([later, int.MaxValue - 1, "R"])])), index => Assert.Equal(CallResults.Null, index));
        Assert.Equal(CallResults.List([0]), await IndicesAsync(at: null, [CallResults.List([entry, 0, "R"])]));
    }

    // Three editors, each at its own version. Some put others' changes off, as one does while an input method composes.
    private async Task TypeAtRandomAsync(int seed, bool isPrivate, bool isNested, int rounds)
    {
        var random = new Random(seed);
        var editors = Enumerable.Repeat((Version: await MakeAsync("", isPrivate, isNested), Text: ""), 3).ToArray();
        for (int round = 0; round < rounds; round++)
        {
            int who = random.Next(editors.Length);
            var (at, text) = editors[who];
            var typed = RandomSplices(random, text);
            string stamp = NewStamp(), shown = Applied(text, typed);
            var edit = await EditAsync(at, typed, stamp, text.Length);
            if (random.Next(4) == 0) Assert.Equal((seed, edit.Version), (seed, (await EditAsync(at, typed, stamp, text.Length)).Version));
            Assert.Equal((seed, shown), (seed, await TextAsync(edit.Written)));
            string all = Applied(shown, edit.Splices);
            Assert.Equal((seed, all, all), (seed, await TextAsync(edit.Version), await TextAsync()));
            editors[who] = random.Next(3) == 0 ? (edit.Written, shown) : (edit.Version, all);
        }
    }

    private static List<TextSplice> RandomSplices(Random random, string text)
    {
        string[] letters = ["a", "b", "\n", "\r", "é", "😀", "😁"];
        int[] cuts = [.. Enumerable.Range(0, text.Length + 1).Where(index => index == text.Length || !char.IsLowSurrogate(text[index]))];
        var splices = new List<TextSplice>();
        for (int count = random.Next(4), cut = 0; splices.Count < count;)
        {
            int from = random.Next(3) == 0 ? cut : random.Next(cut, cuts.Length);
            cut = Math.Min(cuts.Length - 1, from + random.Next(4));
            splices.Add(new(cuts[from], cuts[cut] - cuts[from], string.Concat(random.GetItems(letters, random.Next(5)))));
        }
        return splices;
    }

    private static string Applied(string text, IEnumerable<TextSplice> splices) =>
        splices.Reverse().Aggregate(text, (before, splice) => before.Remove(splice.Index, splice.Removed).Insert(splice.Index, splice.Inserted));

    private async Task<Position> MakeAsync(string text, bool isPrivate = false, bool isNested = false)
    {
        var create = isNested ? RecordPayloads.Create(NewStamp()) : TextPayloads.Create(NewStamp());
        var made = await _tab.CreateAsync(create, isPrivate: isPrivate);
        _id = CallResults.Of(made.Id);
        _path = isNested ? [CallResults.Of((await new RecordHandle(made).AddNestedAsync("body", TextPayloads.Create("body"))).Id)] : [];
        return (await EditAsync((await EditAsync(Position.Empty, [])).Version, [new(0, 0, text)])).Version;
    }

    private async Task<TextEdit> EditAsync(Position at, IEnumerable<TextSplice> typed, string? stamp = null, int? length = null)
    {
        var splices = typed.Select(one => (Literal)Literal.Map.Of(("index", one.Index), ("removed", one.Removed), ("inserted", one.Inserted)));
        var answer = (Literal.Map)await DoAsync("text.edit",
            ("at", CallResults.Version(at)), ("splices", CallResults.List(splices)), ("stamp", stamp ?? NewStamp()), ("length", length is { } given ? given : CallResults.Null));
        var read = new CallArguments(_tab, answer);
        var told = read.List("splices").Select(splice => new CallArguments(_tab, (Literal.Map)splice));
        TextSplice[] changes = [.. told.Select(splice => new TextSplice(splice.Number("index"), splice.Number("removed"), splice.Text("inserted")))];
        return new(read.Version("written")!, read.Version("version")!, changes);
    }

    private async Task<string> TextAsync(Position? at = null) => ((Literal.Map)await DoAsync("text.all", At(at))).Text("value")!;

    private Task<Literal> IndicesAsync(Position? at, Literal[] cursors) => DoAsync("text.indexOf", At(at), ("cursors", CallResults.List(cursors)));

    private static (string, Literal) At(Position? version) => ("at", version is null ? CallResults.Null : CallResults.Version(version));

    private Task<Literal> DoAsync(string call, params (string, Literal)[] more) =>
        CallTable.InvokeAsync(_tab, call, Literal.Map.Of([("id", _id), ("path", CallResults.List(_path)), .. more]));

    private string NewStamp() => $"s{++_stamps:D7}";

    private static Literal[] Items(Literal list) => ((Literal.Array)list).Items.ToArray();
}
