using System.Text;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>Calls an <see cref="IGroup{T}"/>.</summary>
internal class TypedCaller : GroupCaller
{
    protected ContentHash Id { get; private set; }

    public override async Task JoinAsync(string invitation) =>
        Id = await WithPeerAsync(async peer => (await peer.Groups.JoinAsync<Club>("club", invitation)).Id, isOnline: true);

    public override async Task SyncAsync() => await WithPeerAsync(async peer =>
    {
        var club = await peer.Groups.OpenAsync<Club>("club");
        await club.WhenSyncedAsync();
        return await club.WatchStatusAsync().FirstAsync(status => status.Unsealed == 0);
    }, isOnline: true);

    public override Task<string> PayAsync(int minutes) => WriteAsync(Club.Pay(minutes));

    public override Task<string> BorrowAsync() => WriteAsync(Club.Borrow("bob"));

    public override Task<string> RetryAsync(string entry) => WithClubAsync(async club => $"{(await (await FindAsync(club, entry)).RetryAsync()).Entry}");

    public override Task DismissAsync(string entry) => WithClubAsync(async club =>
    {
        await (await FindAsync(club, entry)).DismissAsync();
        return entry;
    });

    public override async Task<Lost[]> ReviewAsync() =>
        [.. (await WithClubAsync(club => club.ReviewAsync())).Select(lost => new Lost($"{lost.Entry}", lost.Reason))];

    public override Task<string> StateAsync(string entry) =>
        WithOutcomeAsync(entry, outcome => Task.FromResult(State(outcome.IsLive, outcome.Account.IsFinal)));

    public override Task<bool> IsDeliveredAsync(string entry) => WithOutcomeAsync(entry, outcome => outcome.IsDeliveredAsync());

    public override Task<bool> HasSucceededAsync(string entry) => WithOutcomeAsync(entry, outcome => outcome.WhenFinalAsync());

    public Task<T> WithClubAsync<T>(Func<IGroup<Club>, Task<T>> call) => WithPeerAsync(async peer => await call(await peer.Groups.OpenAsync<Club>("club")));

    public Task<string> WriteAsync(Action<Club, Transaction> build) => WithClubAsync(async club => $"{(await club.TransactAsync(build)).Entry}");

    protected async Task<T> WithPeerAsync<T>(Func<HhsPeer, Task<T>> call, bool isOnline = false)
    {
        await using var peer = new HhsPeer
        {
            Folder = Data.Path, Warn = _ => { },
            Connect = address => isOnline ? WebSocketFrames.ConnectAsync(address) : throw new IOException("offline"),
        };
        return await call(peer);
    }

    private Task<T> WithOutcomeAsync<T>(string entry, Func<TransactionOutcome, Task<T>> call) =>
        WithPeerAsync(async peer => await call(await new SpaceHandle(await peer.FollowAsync(Id), null).OutcomeOfAsync(ContentHash.Parse(entry))));

    private static async Task<LostTransaction<Club>> FindAsync(IGroup<Club> club, string entry) =>
        (await club.ReviewAsync()).Single(lost => $"{lost.Entry}" == entry);
}

/// <summary>Makes the calls of hhs.js.</summary>
internal sealed class PageCaller : TypedCaller
{
    public override Task<string> PayAsync(int minutes) => WriteAsync($$"""[["Accounts","increment","shared",{"minutes":{{-minutes}}}]]""");

    public override Task<string> BorrowAsync() => WriteAsync("""[["Loans","put","drill",{"by":"bob"}]]""");

    public override async Task<string> RetryAsync(string entry) => $"{await CallAsync("space.retry", "entry", entry)}";

    public override Task DismissAsync(string entry) => CallAsync("space.dismiss", "entry", entry);

    public override async Task<Lost[]> ReviewAsync() => [.. (await CallAsync("space.review", "skip", 0)).EnumerateArray().Select(lost =>
        new Lost($"{lost.GetProperty("entry")}", $"{lost.GetProperty("reason")}"))];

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
internal sealed class ToolCaller : GroupCaller
{
    public override async Task JoinAsync(string invitation) =>
        Assert.Equal(ExitCode.Ok, (await Data.HhsAsync("join", invitation, "--name", "club", "--until-synced")).Code);

    // A sync that learns of a rollback has its own exit code.
    public override async Task SyncAsync() => Assert.Contains((await Data.HhsAsync("sync", "club")).Code, (int[])[ExitCode.Ok, ExitCode.Failed]);

    public override Task<string> PayAsync(int minutes) => WriteAsync($$"""Accounts increment shared {"minutes":{{-minutes}}}""");

    public override Task<string> BorrowAsync() => WriteAsync("""Loans put drill {"by":"bob"}""");

    public override async Task<string> RetryAsync(string entry) => $"{(await RunAsync("resolve", entry, "retry", "--json")).Json[0].GetProperty("entry")}";

    public override Task DismissAsync(string entry) => RunAsync("resolve", entry, "dismiss");

    public override async Task<Lost[]> ReviewAsync()
    {
        var all = (await RunAsync("review", "--json")).Json;
        Assert.Equal(all.Count(), (await RunAsync("review")).Output.AsSpan().Count("rolled back ("));
        return [.. all.Select(lost => new Lost($"{lost.GetProperty("entry")}", $"{lost.GetProperty("why")}"))];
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
        var outcome = await Data.HhsAsync([command, "club", .. arguments]);
        if (outcome.Code == ExitCode.Refused) throw HhsException.Invalid(outcome.Errors);
        Assert.True(outcome.Code == ExitCode.Ok, outcome.Errors);
        return outcome;
    }
}
