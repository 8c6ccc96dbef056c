using System.Threading.Channels;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Originals;

/// <summary>A tab's peer and the TypeScript original, which is played from a recording.</summary>
public sealed class OriginalTests : IAsyncDisposable
{
    private readonly SecretKey _key = SecretKey.Generate(SystemRandom.Instance);
    private readonly Channel<ContentHash> _taken = Channel.CreateUnbounded<ContentHash>();
    private readonly SemaphoreSlim _dialled = new(0);
    private readonly LoopPeer _tab;

    public OriginalTests() => _tab = new(new MemoryJournal(), _ =>
    {
        _dialled.Release();
        return Task.FromResult<IFrameTransport>(new RecordedOriginal(_key, _taken.Writer));
    });

    private PeerAddress Address => new(_key.KeyId.Hash, new("ws://127.0.0.1:1"));

    private static ContentHash Set => ContentHash.TryParse(RecordedOriginal.Topic, out var id) ? id : throw new FormatException(RecordedOriginal.Topic);

    [Fact(Timeout = Hang.Test)]
    public async Task A_TypeScript_peer_receives_the_entries_that_a_tab_wrote_offline()
    {
        _tab.AddPeer(Address);
        var set = new SetHandle(await _tab.FollowAsync(Set));
        await set.WhenHereAsync();
        await ElementsAsync(set, 12);

        _tab.SetOnline(false);
        await set.AddAsync("n-0");
        await set.AddAsync("n-1");
        _tab.SetOnline(true);
        foreach (var entry in RecordedOriginal.Written) Assert.Equal(entry, await _taken.Reader.ReadAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_with_many_objects_redials_a_TypeScript_peer_until_it_syncs_the_one_object_that_the_peer_has()
    {
        for (int i = 0; i < 5; i++) await _tab.CreateAsync(LogPayloads.Create($"{i}"));
        _tab.AddPeer(Address);
        for (int i = 0; i < 5; i++) await _dialled.WaitAsync();
        var set = new SetHandle(await _tab.FollowAsync(Set));
        await set.WhenHereAsync();
        await ElementsAsync(set, 12);
    }

    public ValueTask DisposeAsync() => _tab.DisposeAsync();

    private static async Task ElementsAsync(SetHandle set, int count)
    {
        while ((await set.ContentsAsync()).Elements.Count < count) await Task.Yield();
    }
}
