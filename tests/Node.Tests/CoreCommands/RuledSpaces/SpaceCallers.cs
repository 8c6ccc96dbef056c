using System.Text;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Node.Output;
using Hhs.Peer;
using Hhs.Peer.Calls;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>Calls a <see cref="SpaceHandle"/>.</summary>
internal class HandleCaller : SpaceCaller
{
    protected ContentHash Id { get; private set; }

    public override Task<string> CardAsync() => WithPeerAsync(peer => peer.Devices.CardAsync());

    public override Task WithObjectAsync(ContentHash id, Func<ObjectHandle, Task> use) => WithPeerAsync(async peer =>
    {
        await use(await peer.FollowAsync(id));
        if (Id != id) await peer.NameAsync(id, "club");
        return Id = id;
    });

    public override Task<string> PayAsync(int minutes) => WriteAsync("Accounts", "increment", "shared", ("minutes", -minutes));

    public override Task<string> BorrowAsync() => WriteAsync("Loans", "put", "drill", ("by", "bob"));

    public override Task<string> RetryAsync(string entry) => WithSpaceAsync(async space => $"{await space.RetryAsync(ContentHash.Parse(entry))}");

    public override Task DismissAsync(string entry) => WithSpaceAsync(space => space.DismissAsync(ContentHash.Parse(entry)));

    public override async Task<Lost[]> ReviewAsync() => [.. (await WithSpaceAsync(space => space.ReviewAsync()))
        .Select(lost => new Lost($"{lost.Entry}", SpaceText.Reason(lost, name => name), string.Join(' ', lost.Winners.First)))];

    public override async Task<string> StateAsync(string entry)
    {
        var account = await WithSpaceAsync(space => space.ExplainAsync(ContentHash.Parse(entry)));
        return State(account.Verdict.IsLive, account.IsFinal);
    }

    public override Task<bool> IsDeliveredAsync(string entry) =>
        WithSpaceAsync(async space => await (await space.OutcomeOfAsync(ContentHash.Parse(entry))).IsDeliveredAsync());

    public override Task<bool> HasSucceededAsync(string entry) =>
        WithSpaceAsync(async space => await (await space.OutcomeOfAsync(ContentHash.Parse(entry))).WhenFinalAsync());

    public Task DeleteSettingAsync(string name) => WithPeerAsync(peer => peer.Opened.RunAndCommitAsync(() =>
    {
        peer.Opened.Journal.PutSetting(name, null);
        return Task.FromResult(name);
    }));

    protected async Task<T> WithPeerAsync<T>(Func<HhsPeer, Task<T>> call)
    {
        await using var peer = new HhsPeer { Folder = Data.Path, Peers = [.. Peers.Select(address => $"{address}")], Warn = _ => { } };
        // The app's own callback runs later, on another thread.
        peer.Opened.Logged += warning => Warnings += warning;
        return await call(peer);
    }

    private Task<T> WithSpaceAsync<T>(Func<SpaceHandle, Task<T>> call) => WithPeerAsync(async peer => await call(new(await peer.FollowAsync(Id), null)));

    private Task<string> WriteAsync(string map, string action, string key, (string, Literal) property) => WithSpaceAsync(async space =>
    {
        var member = await space.MemberAsync<RecordMember>(map);
        var operation = Literal.Map.Of(("action", action), ("key", key), ("value", Literal.Map.Of(property)));
        return $"{(await space.TransactAsync(tx => tx.Do(member, operation))).Entry}";
    });
}

/// <summary>Calls an <see cref="IRuledSpace{T}"/>.</summary>
internal sealed class TypedCaller : HandleCaller
{
    public override Task<string> PayAsync(int minutes) => WriteAsync(Club.Pay(minutes));

    public override Task<string> BorrowAsync() => WriteAsync(Club.Borrow("bob"));

    public override Task<string> RetryAsync(string entry) => WithClubAsync(async club => $"{(await (await FindAsync(club, entry)).RetryAsync()).Entry}");

    public override Task DismissAsync(string entry) => WithClubAsync(async club =>
    {
        await (await FindAsync(club, entry)).DismissAsync();
        return entry;
    });

    public override async Task<Lost[]> ReviewAsync() => [.. (await WithClubAsync(club => club.ReviewAsync()))
        .Select(lost => new Lost($"{lost.Entry}", lost.Reason, string.Join(' ', lost.Account.Winners.First)))];

    public Task<T> WithClubAsync<T>(Func<IRuledSpace<Club>, Task<T>> call) => WithPeerAsync(async peer => await call(await peer.RuledSpaceAsync<Club>("club")));

    public Task<string> WriteAsync(Action<Club, Transaction> build) => WithClubAsync(async club => $"{(await club.TransactAsync(build)).Entry}");

    private static async Task<LostTransaction<Club>> FindAsync(IRuledSpace<Club> club, string entry) =>
        (await club.ReviewAsync()).Single(lost => $"{lost.Entry}" == entry);
}

/// <summary>Makes the calls of hhs.js.</summary>
internal sealed class PageCaller : HandleCaller
{
    public override Task<string> PayAsync(int minutes) => WriteAsync($$"""[["Accounts","increment","shared",{"minutes":{{-minutes}}}]]""");

    public override Task<string> BorrowAsync() => WriteAsync("""[["Loans","put","drill",{"by":"bob"}]]""");

    public override async Task<string> RetryAsync(string entry) => $"{await CallAsync("space.retry", "entry", entry)}";

    public override Task DismissAsync(string entry) => CallAsync("space.dismiss", "entry", entry);

    public override async Task<Lost[]> ReviewAsync() => [.. (await CallAsync("space.review", "skip", 0)).EnumerateArray().Select(lost =>
        new Lost($"{lost.GetProperty("entry")}", $"{lost.GetProperty("reason")}", string.Join(' ', lost.GetProperty("winners").EnumerateArray())))];

    public override async Task<string> StateAsync(string entry)
    {
        var account = await CallAsync("space.explain", "entry", entry);
        return State(account.GetProperty("fate").ValueEquals("live"), account.GetProperty("isFinal").GetBoolean());
    }

    public override async Task<bool> HasSucceededAsync(string entry) => (await CallAsync("space.whenFinal", "entry", entry)).GetBoolean();

    public override async Task<bool> IsDeliveredAsync(string entry) => (await CallAsync("object.isDelivered", "entry", entry)).GetBoolean();

    private async Task<string> WriteAsync(string operations)
    {
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(operations), out var parsed, out _));
        return $"{(await CallAsync("space.transact", "do", parsed)).GetProperty("entry")}";
    }

    private async Task<JsonElement> CallAsync(string call, string name, Literal value)
    {
        var arguments = Literal.Map.Of(("id", $"{Id}"), ("private", true), (name, value));
        return JsonElement.Parse(JsonText.Write(await WithPeerAsync(peer => CallTable.InvokeAsync(peer.Opened, call, arguments))));
    }
}

/// <summary>Runs the commands of hhs.</summary>
internal sealed class ToolCaller : SpaceCaller
{
    private ContentHash _id;

    public override async Task<string> CardAsync()
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = Data.Path });
        return await node.Devices.CardAsync();
    }

    public override async Task WithObjectAsync(ContentHash id, Func<ObjectHandle, Task> use)
    {
        _id = id;
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = Data.Path, Peers = Peers, Introduce = false });
        await use(await HandleOfAsync(node, id));
    }

    public override Task<string> PayAsync(int minutes) => WriteAsync($$"""Accounts increment shared {"minutes":{{-minutes}}}""");

    public override Task<string> BorrowAsync() => WriteAsync("""Loans put drill {"by":"bob"}""");

    public override async Task<string> RetryAsync(string entry) => $"{(await RunAsync("resolve", entry, "retry", "--json")).Json[0].GetProperty("entry")}";

    public override Task DismissAsync(string entry) => RunAsync("resolve", entry, "dismiss");

    public override async Task<Lost[]> ReviewAsync()
    {
        var all = (await RunAsync("review", "--json")).Json;
        Assert.Equal(all.Count(), (await RunAsync("review")).Output.AsSpan().Count("rolled back ("));
        return [.. all.Select(lost =>
            new Lost($"{lost.GetProperty("entry")}", $"{lost.GetProperty("why")}", string.Join(' ', lost.GetProperty("winners").EnumerateArray())))];
    }

    public override async Task<string> StateAsync(string entry)
    {
        string text = (await RunAsync("explain", entry)).Output;
        return State(!text.Contains("rolled back:", StringComparison.Ordinal), text.Contains("yes:", StringComparison.Ordinal));
    }

    public override async Task<bool> HasSucceededAsync(string entry) => (await RunAsync("explain", entry)).Output.Contains(" counts", StringComparison.Ordinal);

    public override async Task<bool> IsDeliveredAsync(string entry) =>
        !(await RunAsync("explain", entry)).Output.Contains("only on this device", StringComparison.Ordinal);

    private async Task<string> WriteAsync(string operation)
    {
        string[] columns = (await RunAsync("tx", "--do", operation)).Output.Trim().Split("  ");
        Assert.Equal("not-final", columns[0]);
        return columns[1];
    }

    private async Task<HhsProcess.Outcome> RunAsync(string command, params string[] arguments)
    {
        var outcome = await Data.HhsAsync([command, $"{_id}", .. arguments]);
        if (outcome.Code == ExitCode.Refused) throw HhsException.Invalid(outcome.Errors);
        Assert.True(outcome.Code == ExitCode.Ok, outcome.Errors);
        Warnings += outcome.Errors;
        return outcome;
    }
}
