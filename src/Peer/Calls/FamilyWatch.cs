using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>News from one map of a family. <c>Items</c> is null if the map has left the device. <c>IsFirst</c> replaces all earlier news of it.</summary>
internal sealed record MapUpdate(string Name, IReadOnlyList<StoredItem>? Items, bool IsFirst);

/// <summary>Merges one stream of items for each map of a family, while maps arrive and leave. A page then needs only one listener.</summary>
/// <remarks>
/// Background tasks only write to the queue of events. The reader of <see cref="UpdatesAsync"/> owns all other state.
/// The first batch covers all maps that are on the device, so a view never starts with a part of them.
/// </remarks>
/// <param name="peer">The peer.</param>
/// <param name="family">The family's name.</param>
/// <param name="follow">Starts the stream of the map with a name. Its first element must come without waiting for a change.</param>
internal sealed class FamilyWatch(
    LoopPeer peer, string family, Func<string, ObjectHandle, CancellationToken, IAsyncEnumerable<IReadOnlyList<StoredItem>>> follow)
{
    private readonly Channel<Action> _events = Channel.CreateUnbounded<Action>();
    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private List<MapUpdate> _updates = [];

    public async IAsyncEnumerable<IReadOnlyList<MapUpdate>> UpdatesAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        _ = ReadNamesAsync(stop.Token);
        try
        {
            bool isFirst = true;
            while (await _events.Reader.WaitToReadAsync(cancel).ConfigureAwait(false))
            {
                while (_events.Reader.TryRead(out var apply)) apply();
                bool isDue = isFirst ? _members.Values.All(member => member.HasReported) : _updates.Count > 0;
                if (!isDue) continue;
                yield return _updates;
                (_updates, isFirst) = ([], false);
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            foreach (var member in _members.Values) member.Dispose();
        }
    }

    private async Task ReadNamesAsync(CancellationToken cancel)
    {
        try
        {
            await foreach (var names in peer.Login.Kept.WatchAsync(family, cancel).ConfigureAwait(false))
                _events.Writer.TryWrite(() => SetMembers(names));
            _events.Writer.TryComplete();
        }
        catch (Exception failure)
        {
            _events.Writer.TryComplete(failure);
        }
    }

    private async Task ReadMapAsync(Member member, CancellationToken cancel)
    {
        try
        {
            await foreach (var items in follow(member.Name, new(peer, member.Id), cancel).ConfigureAwait(false))
                _events.Writer.TryWrite(() => Report(member, items));
        }
        catch (HhsException failure) when (failure is ObjectNotHereException || failure.Why == RemovedData.Closed)
        {
            _events.Writer.TryWrite(() => OnLeft(member));
        }
        catch (Exception failure)
        {
            if (!cancel.IsCancellationRequested) _events.Writer.TryComplete(failure);
        }
    }

    private void SetMembers(KeptNames names)
    {
        var ready = FamilyCalls.MapsOf(names).ToDictionary(map => map.Name, map => map.Id, StringComparer.Ordinal);
        foreach (var member in _members.Values.Where(member => !ready.ContainsKey(member.Name)).ToList()) Remove(member);
        foreach (var (name, id) in ready)
        {
            if (_members.GetValueOrDefault(name)?.Id != id) Start(name, id);
        }
    }

    private void Start(string name, ContentHash id)
    {
        _members.GetValueOrDefault(name)?.Dispose();
        var member = _members[name] = new(name, id);
        _ = ReadMapAsync(member, member.Stopped);
    }

    private void Report(Member member, IReadOnlyList<StoredItem> items)
    {
        if (!IsCurrent(member)) return;
        _updates.Add(new(member.Name, items, IsFirst: !member.HasReported));
        member.HasReported = true;
    }

    // The map may be back already, and two lists of names in a row would not show that it was away. So it is tried once more.
    private void OnLeft(Member member)
    {
        if (!IsCurrent(member)) return;
        if (member.HasReported) Start(member.Name, member.Id);
        else Remove(member);
    }

    private void Remove(Member member)
    {
        _members.Remove(member.Name);
        member.Dispose();
        _updates.Add(new(member.Name, null, IsFirst: false));
    }

    private bool IsCurrent(Member member) => _members.GetValueOrDefault(member.Name) == member;

    private sealed class Member(string name, ContentHash id) : IDisposable
    {
        private readonly CancellationTokenSource _stop = new();

        public string Name => name;

        public ContentHash Id => id;

        public CancellationToken Stopped => _stop.Token;

        public bool HasReported { get; set; }

        public void Dispose()
        {
            _stop.Cancel();
            _stop.Dispose();
        }
    }
}
