using System.Diagnostics;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

// The home of a recovery phrase is kept complete while the node runs. Source: docs/protocol/private.md#home.
public sealed partial class HhsNode : IPersonHost
{
    private PrivateIndexSync? _keeper;   // one for all who share the node

    /// <summary>Who sees to that.</summary>
    internal PrivateIndexSync Keeper => _keeper ??= new(new(this), Note);

    /// <summary>Waits a moment until connected peers that take part in home have what was written there: for a command that ends then.</summary>
    /// <param name="ids">Other objects for which it does the same.</param>
    internal async Task HandOverAsync(IReadOnlyList<ContentHash> ids)
    {
        await Keeper.CompleteAsync().ConfigureAwait(false);
        var waited = Stopwatch.StartNew();
        foreach (var id in Keeper.Home.Id is { } home && Journal.Contains(home, home) ? ids.Append(home) : ids)
        {
            var wait = new SyncWait(SyncGoal.PeerHasOurs) { Patience = HandOverWithin - waited.Elapsed, PatienceAlone = PeersJoinWithin - waited.Elapsed };
            await wait.ForAsync(await FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    // A device that was struck hears that here again and again.
    private void Note(Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("Home is not complete yet: {0}", failure.Message);
        else System.Log.Error(failure, "Home is not complete");
    }

    string IPersonHost.DeviceName => Environment.MachineName;

    TimeSpan IPersonHost.Patience => _settings.Objects.FetchTimeout;

    SecretKey IPersonHost.Identity => _ready.Identity;

    async Task<bool> IPersonHost.HasPeersAsync() =>
        _link.KnowsPeers || _settings.Peers.Count + _settings.Trackers.Count > 0 || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);

    async Task<bool> IPersonHost.IsConnectedAsync() => (await PeersAsync().ConfigureAwait(false)).Count > 0;

    Task<ObjectHandle> IPersonHost.FollowAsync(ContentHash id) => FollowAsync(id);

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => TakeAsync(id, entries, null, CancellationToken.None);

    // Collections that are open by the name go on with the object that has it now.
    async Task IPersonHost.NameAsync(string name, ContentHash id)
    {
        var named = await FollowAsync(id).ConfigureAwait(false);
        var told = Task.CompletedTask;
        await Naming.WaitAsync().ConfigureAwait(false);
        try
        {
            new LocalNames(Journal).Give(name, id);
            if (Named.TryGetValue(Accents.Spellings(name)[^1], out var target)) told = target.MoveTo(named);
        }
        finally
        {
            Naming.Release();
        }
        await told.ConfigureAwait(false);
    }

    Task IPersonHost.DropAsync(ContentHash id) => DropAsync(id);

    void IPersonHost.Dial(ObjectInvitation invitation) => NamedObjects.Dial(this, invitation);

    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeersJoinWithin = TimeSpan.FromMilliseconds(500);
}
