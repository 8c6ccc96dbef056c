using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

// An attachment that does not fit is stopped, so that its peers hear why. When they have left it is dropped: its beginning is of no use to anybody.
internal sealed partial class RelayActor
{
    private sealed record DeclinedLooked(ContentHash Id, int Entries);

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
