using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The host of the app's handles in a tab. It passes each request to the peer of the current turn, or of the next one.</summary>
internal sealed class TabObjectHost : IObjectHost, IPermissionsHost
{
    private readonly TabTurns _turns;
    private readonly Action<string> _warn;
    private readonly CancellationToken _closing;
    private readonly TabPresence _presence = new();
    private readonly ConcurrentDictionary<ContentHash, bool> _awaited = [];   // The objects that the app follows, and that have not arrived.

    public TabObjectHost(TabTurns turns, Action<string> warn, CancellationToken closing) =>
        (_turns, _warn, _closing, Scope) = (turns, warn, closing, new TabScope(turns, this));

    public CallScope Scope { get; }

    public IOwnNotes Notes => Peer.Notes;

    public ProtectedObjects Protected => Peer.Protected;

    public InvitationRedeemer? Entrance => _turns.Current?.Peer.Device.Entrance;

    public TimeProvider Time => TimeProvider.System;

    string? IPresenceHost.OwnName => null;

    CancellationToken[] IPresenceHost.PresenceStopTokens => [_closing];

    /// <summary>Returns a handle of this host for a handle that the peer of a turn has made.</summary>
    public ObjectHandle Adopt(ObjectHandle handle)
    {
        if (handle.Host == this) return handle;
        if (handle.TypeId.Length == 0) _awaited[handle.Id] = true;
        return new(this, handle.Id) { TypeId = handle.TypeId, ExpectedTypeId = handle.ExpectedTypeId };
    }

    public void OnTurnStarted(TabTurn turn)
    {
        _presence.OnTurnStarted(turn);
        turn.Peer.Loop.Post(() =>
        {
            foreach (var id in _awaited.Keys.Where(id => !IsStored(turn, id))) turn.Peer.Replicas.Follow(id);
        });
        // An object that has arrived is not followed again, because the app may have deleted it since.
        turn.Peer.Ended.Register(() =>
        {
            foreach (var id in _awaited.Keys.Where(id => IsStored(turn, id) || turn.Peer.Replicas.FindOpen(id) is null)) _awaited.TryRemove(id, out _);
        });
    }

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default)
    {
        if (message is ObjectProtocol.AwaitProgress) return WaitAsync(CallKind.Passive, peer => peer.AskAsync<T>(id, message, cancel), cancel);
        if (message is ObjectProtocol.Apply or ObjectProtocol.ApplyAll) _turns.OnWrite();
        return _turns.RunAsync(CallKind.Request, attempt => attempt.Turn.Peer.AskAsync<T>(id, message, attempt.Writes, cancel), cancel);
    }

    public Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel) =>
        WaitAsync(CallKind.Request, peer => peer.WhenHereAsync(id, cancel), cancel);

    public Task ShareAsync(ContentHash id, CancellationToken cancel) => Scope.RunAsync(stop => ((IObjectHost)Peer).ShareAsync(id, stop), cancel);

    public Task<RelayLimit?> FindRelayRefusalAsync(ContentHash id, CancellationToken cancel) =>
        WaitAsync(CallKind.Passive, peer => ((IObjectHost)peer).FindRelayRefusalAsync(id, cancel), cancel);

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) =>
        _turns.RunAsync(CallKind.Operation, attempt => attempt.Turn.Peer.InviteAsync(id, link, attempt.Cancel), cancel);

    public Task DeliverAsync(string invitation, CancellationToken cancel) => Scope.RunAsync(stop => Peer.DeliverAsync(invitation, stop), cancel);

    public IAsyncEnumerable<object> ChangesAsync(ContentHash id, IObjectDelta delta, IObjectQuery? first, CancellationToken cancel) =>
        new TabChanges(_turns, id, delta, first).ReadAsync(cancel);

    public void Warn(string message) => _warn(message);

    void IPresenceHost.RequirePresence() => ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, typeof(HhsPeer));

    void IPresenceHost.Post(PresenceRequest request) => _presence.Post(request);

    // Only an operation of the scope may use the peer. The exception tells the scope that the turn has ended.
    private LoopPeer Peer => _turns.Current?.Peer ?? throw new ObjectDisposedException(typeof(HhsPeer).FullName);

    private static bool IsStored(TabTurn turn, ContentHash id) => turn.Journal.Contains(id, id);

    // A wait for peers can last forever, so it keeps no other tab waiting. It continues in this tab's next turn.
    private async Task<T> WaitAsync<T>(CallKind start, Func<LoopPeer, Task<T>> wait, CancellationToken cancel)
    {
        for (var kind = start; ; kind = CallKind.Passive)
        {
            var turn = await _turns.NextAsync(kind, cancel).ConfigureAwait(false);
            try
            {
                var result = await wait(turn.Peer).ConfigureAwait(false);
                if (await turn.WhenCommittedAsync().ConfigureAwait(false) is null) return result;
            }
            catch (Exception) when (turn.IsOver && !cancel.IsCancellationRequested)
            {
                // The next turn repeats any error that has another cause.
            }
        }
    }
}
