using System.Text;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The way of a refusal's code, table and column from the server to an app.</summary>
public sealed class RefusalCodeTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_device_keeps_a_refusals_code_through_a_restart_and_a_forgotten_history_and_ignores_a_malformed_one()
    {
        await using var server = await StartAsync();
        await server.Parts().PutAsync("Part:gone", new("pen"));
        var store = new MemoryJournal();
        await using (var before = await UserDevice.LogInAsync(server, "ann", store))
        {
            before.Incoming = message => message is LoginMessage.Refused refused ? Change(refused) : message;
            var parts = await before.MapAsync<Part>(Map);
            foreach (string key in (string[])["Part:coded", "Part:malformed", "Part:forwarded"]) await parts.PutAsync(key, new("bad"));
            await before.WhenAsync(state => state.Refused.Count == 3, Map);
            await before.LeaveAsync();
            await parts.AddStockAsync("Part:gone", 1);
        }
        await server.Parts().RemoveAsync("Part:gone");
        await server.PartMaps().ForgetHistoryAsync("a");

        await using var ann = await UserDevice.LogInAsync(server, "ann", store);
        await ann.MapAsync<Part>(Map);
        var state = await ann.WhenAsync(state => state.Refused.Count == 4, Map);
        Assert.Equal(
            ["Part:coded too-long Part name", "Part:malformed   ", "Part:forwarded   ", "Part:gone gone Part "],
            state.Refused.Select(write => $"{write.Key} {write.Code} {write.CauseTable} {write.Column}"));
        Assert.All(state.Refused.Take(3), write => Assert.Equal("Bad word.", write.Reason));
        var typed = state.Refused[0].Read(ItemSerializer<Part>.ForWeb(PartsJson.Default.Part));
        Assert.Equal(("too-long", "Part", "name"), (typed.Code, typed.CauseTable, typed.Column));
        var inPage = ((Literal.Array)((Literal.Map)LoginCalls.ToJson(state))["refused"]!).Items.ToArray().Cast<Literal.Map>().ToList();
        Assert.Equal(("too-long", "Part", "name"), (inPage[0].Text("code"), inPage[0].Text("causeTable"), inPage[0].Text("column")));
        Assert.False(inPage[1].Has("code"));

        // An instance of an earlier release sends the detail of a round on, as a refusal of its own.
        static LoginMessage Change(LoginMessage.Refused refused) => refused.Key switch
        {
            "Part:coded" => refused with { Detail = "too-long/Part/name" },
            "Part:malformed" => refused with { Detail = "too-long/Part/<b>" },
            _ => new LoginMessage.Batch([refused with { More = true }, refused with { Entry = Zeros, Key = "", Reason = "rule/Part/" }]),
        };
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_refusal_that_the_server_sends_again_from_its_store_keeps_its_code()
    {
        ItemRefusal[] refusals = [new("Part:1", "No.") { Detail = new("rule", "Part", "name") }];
        await using var server = new TeamServer
        {
            Collections = hhs => hhs.AddMaps<Part>("parts").CheckEntries(_ => Task.FromResult<IReadOnlyList<ItemRefusal>>(refusals)),
        };
        server.Rights[("ann", Map)] = Access.Write;
        await server.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        ann.Incoming = message => message is LoginMessage.Refused ? null : message;
        await (await ann.MapAsync<Part>(Map)).PutAsync("Part:1", new("pen"));
        await Eventually.Holds(() => ann.Heard.OfType<LoginMessage.Refused>().Any(), "the refusal was sent");
        await ann.LeaveAsync();

        (refusals, ann.Incoming) = ([], message => message);
        var write = Assert.Single((await ann.ReturnAsync(server)).Refused);
        Assert.Equal(("No.", "rule", "Part", "name"), (write.Reason, write.Code, write.CauseTable, write.Column));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refusal_that_is_found_by_the_id_of_its_write_keeps_its_code()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.MapAsync<Part>(Map);
        ItemRefusal[] refusals = [new("a", "No.") { Detail = new("rule", "Part", "name") }, new("b", "Never.")];
        Assert.Equal(refusals, await ann.Peer.Loop.GetAsync(() =>
        {
            var (map, device) = (ann.Peer.Replicas.GetOrOpen(ann.IdOf(Map)).Local!, ann.Peer.Identity.KeyId);
            var entry = Entry.Make(Literal.Map.Of(("action", "set")), map.Replica.Log.Frontier);
            var round = new RoundBuilder(isKeyRetired: false);
            round.Add(entry, refusals);
            new EarlierVerdicts(map).Add(device, round.Build(), round.Entries);
            return new EarlierVerdicts(map).ApplyTo(new([new KeyChange("a"), new KeyChange("b")], []), entry, device).Refusals;
        }));
    }

    [Fact]
    public void A_round_keeps_its_details_and_an_earlier_release_reads_them_as_refusals_of_no_entry()
    {
        var entry = ContentHash.Of("entry"u8);
        EntryRefusal[] refusals = [new(entry, "a", "No.") { Detail = new("rule", "Visit") }, new(entry, "b", "Never.")];
        byte[] bytes = new RefusalRound(refusals, IsKeyRetired: false).ToBytes();
        Assert.Equal(refusals, RefusalRound.FromBytes(bytes).Refusals);

        using var earlier = new BinaryReader(new MemoryStream(bytes, 1, bytes.Length - 1), Encoding.UTF8);
        var read = new List<(ContentHash, string, string)>();
        while (earlier.PeekChar() >= 0) read.Add((ContentHash.Parse(earlier.ReadString()), earlier.ReadString(), earlier.ReadString()));
        Assert.Equal([(entry, "a", "No."), (Zeros, "", "rule/Visit/"), (entry, "b", "Never.")], read);
    }

    [Fact]
    public void The_longest_refusal_with_the_longest_detail_fits_the_message_size_limit()
    {
        var longest = new RefusalDetail(new('a', 32), new('\u4e00', 64), new('\u4e00', 64));
        var refusal = new LoginMessage.Refused(new('\u20ac', 128), Zeros, new('\u0001', 128), new('\u0001', 400), More: false) { Detail = $"{longest}" };
        Assert.InRange(refusal.ToBytes().Length, 4000, 4096);
        Assert.True(LoginMessage.TryRead(refusal.ToBytes(), out var read));
        Assert.Equal(longest, RefusalDetail.In(Assert.IsType<LoginMessage.Refused>(read).Detail));
    }

    [Fact]
    public void A_detail_with_a_long_or_strange_part_is_neither_read_nor_written()
    {
        string[] malformed = ["", "rule", "//", "Rule//", "rule/a/b/c", "rule/a b/", $"{new string('a', 33)}//", $"rule//{new string('a', 65)}"];
        Assert.All(malformed, text => Assert.Null(RefusalDetail.In(text)));
        Assert.Equal("rule//", $"{new RefusalDetail("rule", "a/b", new('a', 65))}");
    }

    private sealed record KeyChange(string Key) : IProposedChange;

    private static readonly ContentHash Zeros = ContentHash.FromDigest(new byte[ContentHash.SizeBytes]);
}
