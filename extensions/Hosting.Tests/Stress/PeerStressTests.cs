using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Model.Types;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>The public API of <see cref="HhsPeer"/>, with one thread for each call, while the peer opens, syncs and is disposed of.</summary>
public sealed class PeerStressTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("hhs-stress").FullName;
    private readonly ConcurrentQueue<string> _failures = [];
    private readonly ConcurrentDictionary<string, bool> _running = [];
    private volatile bool _isClosing, _isSigningOut;
    private bool _hasSignedOut;

    private string Folder => Path.Join(_root, "ann");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_root, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public void The_stress_test_calls_every_public_member_of_HhsPeer()
    {
        Assert.Empty(CalledMethods.Missing(typeof(HhsPeer), typeof(PeerStressTests), typeof(PeerWorkload)));
        Assert.Contains("Void Dispose()", CalledMethods.Missing(typeof(HhsPeer), typeof(PeerWorkload)));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task No_call_hangs_fails_or_loses_a_write_while_the_peer_opens_syncs_and_closes()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        var friend = new PeerWorkload.Friend(relay.KeyId, await (await relay.CounterAsync("shared")).Object.InviteAsync());

        await using var first = Start(server, relay);
        var workload = new PeerWorkload(first, friend, _root);
        var endless = RunAsync(workload.EndlessCalls);
        await RunAsync(workload.Calls);
        await CloseUnderLoadAsync(workload, new("Dispose", () => Task.Run(() => first.Dispose())), new("DisposeAsync", () => first.DisposeAsync().AsTask()));
        await endless.WaitAsync(Hang.Wait);
        AssertNoFailure();

        // Without a network, so that no peer can bring a lost write back.
        await using (var offline = new HhsPeer { Folder = Folder, Server = server.Address, Token = _ => Task.FromResult<string?>(null) })
        {
            Assert.Empty(await workload.LostWritesAsync(offline));
            Assert.Empty(offline.Opened.Journal.Quarantine);
        }

        (_isClosing, _isSigningOut) = (false, true);
        await using var second = Start(server, relay);
        string nextUsersStore = Path.Join(Folder, "store.hhs");
        await CloseUnderLoadAsync(new(second, friend, _root), new("SignOutAsync", SignOutAsync), new("SignOutAsync again", SignOutAsync));
        AssertNoFailure();
        Assert.Equal([nextUsersStore], Directory.GetFiles(Folder));

        // A sign-out that ends later must not erase the store of the next user.
        async Task SignOutAsync()
        {
            await second.SignOutAsync(lose: true);
            if (Interlocked.Exchange(ref _hasSignedOut, true)) return;
            await File.WriteAllBytesAsync(nextUsersStore, []);
        }
    }

    // The peer closes when a third of the calls have ended. Each call is then made once more.
    private async Task CloseUnderLoadAsync(PeerWorkload workload, params PeerWorkload.Call[] closers)
    {
        PeerWorkload.Call[] all = [.. workload.Calls, .. workload.EndlessCalls];
        var running = all.Select(call => RunAsync([call])).ToList();
        await Task.WhenEach(running).Take(workload.Calls.Count / 3).CountAsync();
        _isClosing = true;
        await Task.WhenAll([.. running, RunAsync([.. closers, .. all])]);
        await RunAsync(all);
    }

    private async Task RunAsync(IReadOnlyList<PeerWorkload.Call> calls)
    {
        var threads = calls.Select(call => Task.Factory.StartNew(() => Run(call), default, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        if (await Record.ExceptionAsync(() => Task.WhenAll(threads).WaitAsync(Hang.Wait)) is not null)
            Assert.Fail($"these calls hang: {string.Join(", ", _running.Keys)}");
    }

    private void Run(PeerWorkload.Call call)
    {
        string name = $"{call.Name} on thread {Environment.CurrentManagedThreadId}";
        _running[name] = true;
        try
        {
            call.RunAsync().GetAwaiter().GetResult();
        }
        catch (Exception failure)
        {
            if (!IsExpected(call, failure)) _failures.Enqueue($"{call.Name}: {failure}");
        }
        _running.TryRemove(name, out _);
    }

    private void AssertNoFailure() => Assert.True(_failures.IsEmpty, string.Join(Environment.NewLine, _failures));

    private bool IsExpected(PeerWorkload.Call call, Exception failure) => failure switch
    {
        ObjectDisposedException => _isClosing,
        HhsException when call.Refusal is { } words && failure.Message.Contains(words, StringComparison.Ordinal) => true,
        HhsException => _isClosing && _isSigningOut,   // writes are refused from the sign-out on
        _ => false,
    };

    private HhsPeer Start(TeamServer server, HhsNode relay) => new()
    {
        Folder = Folder,
        Peers = [$"{relay.Address()}"],
        Via = [],
        Server = server.Address,
        Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")),
        Name = "Ann",
        FetchMax = 1 << 20,
        StoreKey = null,
        OldStoreKeys = [],
        MigrationProgress = new Progress<double>(),
        RequireLogin = true,
        VerifyAllSignatures = true,
        Types = TypeRegistry.BuiltIn,
        Warn = warning =>
        {
            // Other warnings, such as those of slow peers, depend on the machine.
            if (warning.StartsWith("a step failed", StringComparison.Ordinal) || warning.StartsWith("a call failed", StringComparison.Ordinal))
                _failures.Enqueue(warning);
        },
    };
}
