using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tests.Telemetry;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A client skips its own checks by putting an entry directly into its store, from which it then syncs.</summary>
/// <remarks>The server's span <c>hhs.entry.judge</c> proves that the entry has arrived.</remarks>
public sealed class ForgedWriteTests
{
    private static readonly Literal.Map ForgedCard = RecordPayloads.Set(("forged/", Literal.Map.Of(("title", "forged"))));

    // The first case shows that the forged entry is valid except for its author's right.
    [Theory(Timeout = Hang.Test)]
    [InlineData("eve", "own", null)]
    [InlineData("vic", "own", "author")]
    [InlineData("vic", "of an editor", "signature")]
    [InlineData("vic", "none", "needs an author")]
    public async Task A_hand_made_entry_is_accepted_only_if_an_editor_has_signed_it(string user, string author, string? refusal)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("before");
        var (journal, board) = (new MemoryJournal(), ann.IdOf("boards/a"));
        var entry = await ForgeAsync(server, user, journal, device =>
        {
            var target = (GuardedObject)device.Peer.Replicas.GetOrOpen(board).Object!;
            var signed = target.Sign(ForgedCard, target.Scope.Log.FrontierVersion, device.Peer.Identity);
            if (author == "of an editor") signed = signed.With("author", $"{ann.Peer.Identity.KeyId}");
            if (author == "none") signed = signed.Without("author").Without("signature");
            return Entry.Make(signed, target.Scope.Log.PositionOf(target.Scope.Log.FrontierVersion));
        });

        var verdict = await SendAsync(server, user, journal, board, entry);
        Assert.Equal(refusal is null ? "admitted" : "refused", verdict.GetTagItem("hhs.entry.verdict"));
        Assert.Contains(refusal ?? "", verdict.StatusDescription ?? "");

        await server.Boards["a"].AddAsync(new("later"));
        await ann.SeesAsync("later");
        string[] expected = refusal is null ? ["before", "forged", "later"] : ["before", "later"];
        Assert.Equal(expected, await server.TitlesAsync());
        Assert.Equal(expected, await ann.TitlesAsync());
        Assert.Equal(refusal is null, server.Node.Journal.Contains(board, entry.Hash));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("vic", "add-identity"), InlineData("eve", "add-identity"), InlineData("eve", "revoke")]
    public async Task The_server_refuses_a_users_forged_change_of_the_permissions(string user, string action)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await ann.SaveAsync("before");
        var (journal, permissions) = (new MemoryJournal(), ann.Heard.OfType<LoginMessage.Opened>().First().Objects[1]);
        var entry = await ForgeAsync(server, user, journal, device =>
        {
            var target = (ReplicatedCapabilities)device.Peer.Replicas.GetOrOpen(permissions).Object!;
            var now = target.Scope.Log.FrontierVersion;
            var change = action == "revoke"
                ? CapabilityPayloads.Revoke($"{ann.Peer.Identity.KeyId}", "write", [.. target.View(now).SurvivingOrigins("write")])
                : CapabilityPayloads.AddIdentity(bob.Peer.Identity.PublicKey);
            return Entry.Make(target.Sign(change, now, device.Peer.Identity), target.Scope.Log.PositionOf(now));
        });

        var verdict = await SendAsync(server, user, journal, permissions, entry);
        Assert.Equal("refused", verdict.GetTagItem("hhs.entry.verdict"));
        Assert.Contains("author", verdict.StatusDescription);
        Assert.False(server.Node.Journal.Contains(permissions, entry.Hash));
        await ann.SaveAsync("later");
        Assert.Equal(["before", "later"], await server.TitlesAsync());
    }

    // The entry is valid at the version that it names, so the server stores it.
    [Fact(Timeout = Hang.Test)]
    public async Task A_back_dated_write_of_a_demoted_user_is_ignored_everywhere_even_after_a_new_grant()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("before");
        var (journal, board) = (new MemoryJournal(), ann.IdOf("boards/a"));
        var entry = await ForgeAsync(server, "eve", journal, device =>
        {
            var target = (GuardedObject)device.Peer.Replicas.GetOrOpen(board).Object!;
            var now = target.Scope.Log.FrontierVersion;
            return Entry.Make(target.Sign(ForgedCard, now, device.Peer.Identity), target.Scope.Log.PositionOf(now));
        });
        await server.GiveAsync("eve", Access.Read);

        await SendAsync(server, "eve", journal, board, entry);
        await Eventually.Holds(() => ann.Peer.Journal.Contains(board, entry.Hash), "the server has passed the entry on");
        Assert.Equal(["before"], await server.TitlesAsync());

        await server.GiveAsync("eve", Access.Write);
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await eve.SaveAsync("hired again");
        await ann.SeesAsync("hired again");
        Assert.Equal(["before", "hired again"], await server.TitlesAsync());
        Assert.Equal(["before", "hired again"], await ann.TitlesAsync());
    }

    // Syncs the board into the journal, and builds an entry on top of it.
    private static async Task<Entry> ForgeAsync(TeamServer server, string user, IJournal journal, Func<UserDevice, Entry> forge)
    {
        Entry entry = null!;
        await using (var device = await UserDevice.LogInAsync(server, user, journal))
        {
            await device.SeesAsync("before");
            // An editor's grant enters the log with her first write.
            if (server.Rights[(user, "boards/a")] == Access.Write) await device.SaveAsync("before");
            var id = device.IdOf("boards/a");
            var stored = server.Node.Journal;
            await Eventually.Holds(() => journal.ReadIndex(id).Count() == stored.ReadIndex(id).Count(), "the device has the whole board");
            await device.Peer.Loop.InvokeAsync(() => entry = forge(device));
        }
        await server.AllGoneAsync(user);
        return entry;
    }

    // Returns the span of the server's verdict.
    private static async Task<Activity> SendAsync(TeamServer server, string user, MemoryJournal journal, ContentHash id, Entry entry)
    {
        journal.Append([new(id, [new(entry.Header, JsonText.Write(entry.Payload), default)])]);
        using var spans = new SpanProbe();
        await using var device = await UserDevice.LogInAsync(server, user, journal);
        await Eventually.Holds(() => Verdict() is not null, "the server has judged the entry");
        return Verdict()!;

        Activity? Verdict() => spans.Of(HhsActivitySource.TraceOf(entry.Hash), "hhs.entry.judge")
            .FirstOrDefault(span => span.GetTagItem("hhs.entry.verdict") is "admitted" or "refused");
    }
}
