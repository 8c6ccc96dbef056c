using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

// An attachment that does not fit is stopped, so that its peers hear why. When they have left it is dropped: its beginning is of no use to anybody.
internal sealed partial class RelayActor
{
    private Queue<ContentHash>? _unread;   // objects that may name attachments, while they are being read

    private sealed record DeclinedLooked(ContentHash Id, int Entries);

    private sealed record Named(ContentHash By, ContentHash[]? Ids, DateTimeOffset Begun);

    // A device that syncs briefly may remind of nothing. So before an attachment goes, the use of an open object counts for all that it names.
    private void ReadNames(DateTimeOffset now)
    {
        if (_unread is not null || (now - _book.NamesReadAt).Duration() <= _book.Slack || !_book.HasExpiredAttachments(now)) return;
        _unread = new(NamingMarks.In(_setup.Journal).Where(id => _book.Find(id) is not null || IsOurs(id)));
        ReadNextNames(now);
    }

    private void ReadNextNames(DateTimeOffset begun)
    {
        if (!_unread!.TryDequeue(out var id))
        {
            (_unread, _book.NamesReadAt) = (null, begun);
            OnSweep();
            return;
        }
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: false))), AnswerWithin).PipeTo(
            Self,
            success: answer => new Named(id, answer is ObjectProtocol.Answered(NamingMessages.Naming naming) ? naming.Ids : [], begun),
            failure: _ => new Named(id, null, begun));
    }

    private void OnNamed(Named named)
    {
        var by = _book.Find(named.By);   // null for the operator's own, which are always in use
        // An object that has not answered may name any attachment of its owner. It must not keep those of others.
        var ids = named.Ids ?? [.. _book.Hosted.Where(hosted => hosted.Owner == by?.Owner).Select(hosted => hosted.Id)];
        foreach (var id in ids.Where(id => _book.Find(id) is { Pieces: not null })) _book.Used(id, by?.LastUsed ?? named.Begun);
        ReadNextNames(named.Begun);
    }

    private void Decline(HostedObject attachment, RelayStop bound)
    {
        _refusals.Add(new(attachment.Owner, bound == RelayStop.KeyBytes ? RelayLimit.BytesPerKey : RelayLimit.Bytes, Now));
        RelayMetrics.Stopped(bound.ToString());
        _log.Info("Attachment {0} is declined: attachments get four fifths of {1}", attachment.Id, Setting(bound));
        Change(attachment.Id, TopicMode.Dormant);
        LookAtDeclined(attachment.Id);
    }

    private bool IsDeclined(ContentHash id) => _book.Find(id) is { Pieces: not null, Stopped: not null, Users: 0 };

    // Without an answer the next sweep asks again.
    private void LookAtDeclined(ContentHash id)
    {
        if (!IsDeclined(id)) return;
        _objects.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetStatus.Instance), AnswerWithin)
            .PipeTo(Self, success: answer => new DeclinedLooked(id, (answer as ObjectProtocol.Status)?.Entries ?? 0), failure: _ => new DeclinedLooked(id, 0));
    }

    // All of it can have come before the stop took effect. Then its sender may have been told so, and may rely on that.
    private void OnDeclinedLooked(DeclinedLooked looked)
    {
        if (looked.Entries == 0 || !IsDeclined(looked.Id)) return;
        if (looked.Entries > _book.Find(looked.Id)!.Pieces)
        {
            _book.Resume(looked.Id);
            Change(looked.Id, TopicMode.Passive);
        }
        else OnDrop(looked.Id);
    }
}
