using Akka.Event;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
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
    private AttachmentKeeper? _kept;

    /// <summary>The keeper of attachments: one for all who share the node.</summary>
    internal AttachmentKeeper Kept => _link.Facade!._kept!;

    // The nodes of a cluster have one store, so they must not differ by which of them listen.
    internal static CopyRank RankBy(HhsSettings settings)
    {
        if (settings.Relay.Enabled) return CopyRank.Relay;
        return settings.Listen.Count + settings.Via.Count > 0 || settings.Singletons.IsShared ? CopyRank.Listening : CopyRank.Dialling;
    }

    private void BeginToKeep()
    {
        Task Drop(ContentHash id) => _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id));
        _kept = new(new(Journal, Identity, _settings.TypesWithRules, _link, AttachmentPeers, _settings.Clock, PostToKeeper, Drop, NoteOfKeeper)
        {
            Settings = _settings.Attachments,
            FreeBytes = () => (Journal as SqliteJournal)?.FreeBytes,
            Rank = RankBy(_settings),
            PassOn = _ready.News.PassOn,
            IsShared = _settings.Journal.IsShared || _settings.Singletons.IsShared,
        });
        _link.WhenStopped.Register(_kept.End);
        _ready.Joins.Sought += _kept.Sought;
        if (!_settings.IsOffline) _ready.News.GoTo(_kept);
    }

    private void PostToKeeper(Action work)
    {
        lock (_keeperTurn) _lastTurn = _lastTurn.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    // The store is closed next.
    private Task EndKeepingAsync()
    {
        Kept.End();
        lock (_keeperTurn) return _lastTurn;
    }

    private void NoteOfKeeper(Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("Attachments are seen to later: {0}", failure.Message);
        else System.Log.Error(failure, "Attachments are seen to later");
    }
}
