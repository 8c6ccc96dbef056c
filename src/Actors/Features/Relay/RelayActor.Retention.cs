using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>Retention of hosted objects: who uses them, how they grow, and which are carried or hosted no more.</summary>
/// <remarks>
/// A person's home outlasts the retention while there is room: it is unused exactly when all devices are lost, and the recovery phrase leads nowhere else.
/// Entries under way when an object met a bound are still stored, at most sync.pending-payload-bytes-max.
/// </remarks>
internal sealed partial class RelayActor
{
    private void OnUsers(RelayDeskProtocol.Users users)
    {
        if (!_desks.ContainsKey(Sender)) return;   // it would not be heard to go
        if (users.IsAll)
        {
            var usedBefore = _users.Where(u => u.Value.ContainsKey(Sender)).Select(u => u.Key);
            foreach (var id in usedBefore.Except(users.Counts.Select(c => c.Id)).ToArray()) SetUsers(id, Sender, 0);
        }
        foreach (var (id, count) in users.Counts) SetUsers(id, Sender, count);
    }

    private void SetUsers(ContentHash id, IActorRef desk, int count)
    {
        if (_book.Find(id) is null) return;
        if (!_users.TryGetValue(id, out var desks)) _users.Add(id, desks = []);
        if (count > 0) desks[desk] = count;
        else desks.Remove(desk);
        if (desks.Count == 0) _users.Remove(id);
        CountUsers(id);
        LookAtDeclined(id);
    }

    // Whoever has it fetched uses it, too.
    private void CountUsers(ContentHash id)
    {
        int peers = _users.TryGetValue(id, out var users) ? users.Values.Sum() : 0;
        int fetchers = _fetches.ContainsKey(id) ? 1 : 0;
        _book.SetUsers(id, peers + fetchers, Now);
        SaveUse(id);
    }

    private void OnGrew(ContentHash id, long bytes)
    {
        bool isFirst = _book.Find(id) is { Bytes: 0 };
        if (isFirst && QuietObjects.PiecesOf(_setup.Journal, id) is { } pieces) _book.IsAttachment(id, pieces);
        var stop = _book.Grew(id, bytes, Now);
        Count();
        if (stop is not { } bound) return;
        // What nobody uses makes room first.
        if (bound != RelayStop.ObjectBytes && Sweep()) return;
        if (_book.Find(id) is { Pieces: not null } attachment)
        {
            Decline(attachment, bound);
            return;
        }
        var why = new Reject(RejectCode.OverLimit, $"{bytes} bytes of object {id} are stored: beyond {Setting(bound)}");
        RelayMetrics.Stopped(bound.ToString());
        _log.Warning("Object {0} is no longer synced: {1}", id, why);
        Change(id, TopicMode.Dormant);
        Context.System.EventStream.Publish(new RelayProtocol.Stopped(id, why));

        bool Sweep()
        {
            OnSweep();
            var homes = _book.MakeRoomFor(id, Now);
            foreach (var home in homes) Drop(home);
            if (homes.Count > 0) OnSweep();   // carries again what has room now
            return _book.Find(id) is { Stopped: null };
        }
    }

    private static string Setting(RelayStop bound) => bound switch
    {
        RelayStop.ObjectBytes => "hhs.relay.object-bytes-max",
        RelayStop.KeyBytes => "hhs.relay.bytes-per-key-max of its owner",
        _ => "hhs.relay.bytes-max",
    };

    private void OnSweep()
    {
        var now = Now;
        foreach (var id in _users.Keys) _book.Used(id, now);
        foreach (var own in new KeptRecords(_setup.Journal).All()) _book.Used(own.Id, now);   // attachments of the operator's own objects
        foreach (var id in _book.Due(now))
        {
            _book.Forget(id);
            Drop(id);
        }
        foreach (var id in _book.Resume()) Change(id, TopicMode.Passive);
        foreach (var hosted in _book.Hosted) LookAtDeclined(hosted.Id);
        // One that nobody has answered for: its node may be gone. What is asked for again meanwhile is not to be dropped.
        var unanswered = _dropping.Where(d => _book.Find(d.Key) is null && Stopwatch.GetElapsedTime(d.Value) >= DropAgainAfter).ToArray();
        foreach (var (id, _) in unanswered) TellToDrop(id);
        foreach (var hosted in _book.Hosted) SaveUse(hosted.Id);
        Count();
        ReadNames(now);
    }

    // Each is a write to the disk, so a use soon after a saved one is left to the book's slack.
    private void SaveUse(ContentHash id)
    {
        if (_book.Find(id) is not { } hosted || !_saved.TryGetValue(id, out var at) || hosted.LastUsed - at <= _book.Slack / 2) return;
        try
        {
            Save(hosted);
        }
        catch (JournalException refused)   // a full store still serves, and each sweep tries again
        {
            _log.Info("The use of object {0} is stored later: {1}", id, refused.Message);
        }
    }

    private void Drop(ContentHash id)
    {
        _users.Remove(id);
        TellToDrop(id);
        RelayMetrics.Dropped();
        _log.Info("Object {0} is dropped: nobody has used it for {1}", id, _setup.Settings.Quotas.Retain);
    }

    // By its operator. One that is being fetched has just been asked for.
    private void OnDrop(ContentHash id)
    {
        if (_book.Find(id) is null || _fetches.ContainsKey(id)) return;
        _book.Forget(id);
        _users.Remove(id);
        TellToDrop(id);
        RelayMetrics.Dropped();
        Count();
    }

    private void TellToDrop(ContentHash id)
    {
        _dropping[id] = Stopwatch.GetTimestamp();
        _objects.Tell(new ObjectsProtocol.Drop(id));
    }

    private void OnDropped(ContentHash id)
    {
        if (!_dropping.Remove(id)) return;   // said twice
        if (_book.Find(id) is null) Release(id);   // else it has been asked for again meanwhile
        Context.System.EventStream.Publish(new RelayProtocol.Dropped(id));
    }

    private void Release(ContentHash id)
    {
        RelayRecord.Remove(_setup.Journal, id);
        _saved.Remove(id);
        Change(id, TopicMode.Active);
    }

    private static readonly TimeSpan DropAgainAfter = TimeSpan.FromMinutes(2);
}
