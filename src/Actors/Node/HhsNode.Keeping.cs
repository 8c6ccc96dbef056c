using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Node;

// Attachments are fetched, offered and deleted while the node runs. Source: docs/attachments-storage.md.
public sealed partial class HhsNode
{
    private readonly Lock _keeperTurn = new();
    private Task _lastTurn = Task.CompletedTask;

    /// <summary>The keeper of attachments: one for all who share the node.</summary>
    internal AttachmentKeeper Kept => Device.Kept;

    // The nodes of a cluster have one store, so they must not differ by which of them listen.
    internal static CopyRank RankBy(HhsSettings settings)
    {
        if (settings.Relay.Enabled) return CopyRank.Relay;
        return settings.Listen.Count + settings.Via.Count > 0 || settings.Singletons.IsShared ? CopyRank.Listening : CopyRank.Dialling;
    }

    private Task LastKeeperTurn
    {
        get { lock (_keeperTurn) return _lastTurn; }
    }

    private Device NewDevice()
    {
        Task Drop(ContentHash id) => _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id));
        void Note(Exception failure) => ((IDeviceHost)this).Note("attachments are seen to later", failure);
        return new(this, new(Journal, Identity, _settings.TypesWithRules, _link, AttachmentPeers, _settings.Clock, PostToKeeper, Drop, Note)
        {
            Settings = _settings.Attachments,
            FreeBytes = () => (Journal as SqliteJournal)?.FreeBytes,
            Rank = RankBy(_settings),
            PassOn = _ready.News.PassOn,
            IsShared = _settings.Journal.IsShared || _settings.Singletons.IsShared,
        });
    }

    private void BeginToKeep()
    {
        _link.WhenStopped.Register(Kept.End);
        _ready.Joins.Sought += Kept.Sought;
        if (!_settings.IsOffline) _ready.News.GoTo(Kept);
    }

    private void PostToKeeper(Action work)
    {
        lock (_keeperTurn) _lastTurn = _lastTurn.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }
}
