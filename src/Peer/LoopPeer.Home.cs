using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer;

// The home of a recovery phrase is kept complete while the page is open. Source: docs/protocol/private.md#home.
internal sealed partial class LoopPeer : IPersonHost
{
    /// <summary>Who sees to that.</summary>
    public PrivateIndexSync Keeper { get; }

    string IPersonHost.DeviceName => OperatingSystem.IsBrowser() ? "browser" : Environment.MachineName;

    TimeSpan IPersonHost.Patience => LookFor;

    async Task<bool> IPersonHost.HasPeersAsync() => Peers.Count > 0 || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);

    async Task<bool> IPersonHost.IsConnectedAsync()
    {
        bool isConnected = false;
        await Loop.DoAsync(() => isConnected = Sessions.Count > 0).ConfigureAwait(false);
        return isConnected;
    }

    // What is looked for comes when it comes, as long as the page is open.
    void IPersonHost.Unfollow(ContentHash id)
    {
    }

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => InOneGoAsync(() =>
    {
        _objects.Follow(id).Say(new ObjectProtocol.Take(entries), new TaskCompletionSource<object>());   // the asker looks at what has come
        // Whoever asks next is answered from what is stored.
        return _objects.Commit() is { } why ? throw new HhsException(why) : Task.FromResult(true);
    });

    Task IPersonHost.NameAsync(string name, ContentHash id) => Loop.DoAsync(() => new LocalNames(Journal).Give(name, id));

    void IPersonHost.Dial(ObjectInvitation invitation) => Names.Dial(invitation);

    private static readonly TimeSpan LookFor = TimeSpan.FromSeconds(10);
}
