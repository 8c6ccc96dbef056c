using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>A peer can name any object as the permissions of another, and so make a device store a long chain of objects.</summary>
public sealed class DependencyChainTests
{
    [Fact]
    public void A_long_chain_of_stored_dependencies_opens_on_a_small_stack()
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(StoreAndReopen), maxStackSize: 256 << 10);
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    private static void StoreAndReopen()
    {
        var journal = new MemoryJournal();
        var first = Start(journal);
        var last = ContentHash.Of([]);
        for (int i = 0; i < 2000; i++)
        {
            var rules = new AuthorityRules($"{last}", new Dictionary<string, string> { ["add"] = "write" }, [], RefAdvanceCreators: true);
            last = Finish(first, first.CreateAsync(SetPayloads.Create(new() { Seed = "link", Authority = rules }, forOriginals: false))).Id;
        }

        var restarted = Start(journal);

        Assert.Equal(last, Finish(restarted, restarted.FollowAsync(last)).Id);
    }

    private static LoopPeer Start(IJournal journal) => new(
        journal, _ => throw new IOException("there is no network"), environment: PeerEnvironment.Default with { IsStepped = true, IsOffline = true });

    private static T Finish<T>(LoopPeer peer, Task<T> call)
    {
        while (!call.IsCompleted)
        {
            if (!peer.Loop.Step()) Thread.Yield();
        }
        return call.GetAwaiter().GetResult();
    }
}
