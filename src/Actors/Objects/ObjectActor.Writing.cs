using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Model;

namespace Hhs.Actors.Objects;

/// <summary>Entries on their way into the store: the queue before the machine judges them, and the journal after it.</summary>
/// <remarks>One batch at a time is with the journal; what is admitted meanwhile makes the next.</remarks>
public sealed partial class ObjectActor
{
    private readonly EntryIntake _intake;
    private IReadOnlyList<JournalEntry>? _storing;

    private sealed record JudgeNext
    {
        public static readonly JudgeNext Instance = new();
    }

    private sealed record StoreAgain
    {
        public static readonly StoreAgain Instance = new();
    }

    private sealed record RoomAgain
    {
        public static readonly RoomAgain Instance = new();
    }

    /// <summary>The journal refused a write.</summary>
    internal sealed class NotStoredException(JournalProtocol.AppendFailed failed) : Exception(failed.Reason)
    {
        public JournalFault Fault { get; } = failed.Fault;

        public bool MayPass { get; } = failed.MayPass;

        /// <summary>Whether the store takes no writes of any object, which the journal has logged.</summary>
        public bool IsOfTheStore => Fault is not (JournalFault.MissingPredecessor or JournalFault.Fenced);
    }

    private void ReceiveWriting()
    {
        Receive<ObjectProtocol.Offered>(offered =>
        {
            var from = Sender;
            var admit = offered.IsTraced ? _machine.Admit : null;
            if (offered.Entries.Count == 1 && IsAlone && !_intake.IsPaused) _machine.Judge(offered.Entries, from, admit);
            else _intake.Add(offered.Entries, () => _machine.Judge(offered.Entries, from, admit));
        });
        Receive<ObjectProtocol.Take>(take =>
        {
            var (from, asked) = (Sender, _received!);
            _intake.Resume();   // what comes from here tries whether there is room again
            _intake.Add(take.Entries, () => _machine.Say(asked, from), () => from.Tell(new ObjectProtocol.Refused(_stopped)));
        });
        Receive<JudgeNext>(_ => _intake.Next());
        Receive<JournalProtocol.Appended>(stored => { if (stored.Tag == _storing) OnStored(); });   // else an earlier incarnation's
        Receive<JournalProtocol.AppendFailed>(OnNotStored);
        Receive<StoreAgain>(_ => Append());
        Receive<RoomAgain>(_ => _intake.Resume());
    }

    // Whether nothing waits here that could be stored together with the present message's, or would wait for that.
    private bool IsAlone => ((ActorCell)Context).NumberOfMessages == 0 && _intake.IsEmpty;

    private bool IsAllStored => _storing is null && !_machine.Local.HasUnstored;

    private void StoreNext(bool mayBeAtOnce)
    {
        ObserveReferences();
        if (_storing is not null) return;
        _storing = _machine.Local.TakeNextUnstored();
        bool isLone = mayBeAtOnce && _storing.Count == 1 && IsAlone;
        bool atOnce = isLone && _services.Relay.IsNobody();   // a relay is told by the journal's actor how much it hosts
        if (atOnce && _services.Journal is IAppendsAlone store && store.TryAppendAlone(new(_id, _storing, _epoch))) OnStored();
        else Append();
    }

    private void Append() => _services.JournalActor.Tell(new JournalProtocol.Append(new ObjectBatch(_id, _storing!, _epoch), Tag: _storing!));

    private void OnStored()
    {
        _intake.Resume();
        var entries = _storing!;
        _storing = null;
        _machine.Stored(entries);
        StopIfReleased();
        ReadAgainIfStored();
    }

    private void OnNotStored(JournalProtocol.AppendFailed failed)
    {
        if (failed.Tag != _storing) return;   // an earlier incarnation's
        if (failed.Fault == JournalFault.Overloaded)
        {
            // Others have filled the journal's queue; what we hold is bounded by what gossip may offer.
            Timers.StartSingleTimer(nameof(StoreAgain), StoreAgain.Instance, StoreAgainAfter);
            return;
        }
        bool isOfThisObject = failed.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced;
        _stopped = new(isOfThisObject ? RejectCode.Declined : RejectCode.NotStored, $"the journal refused: {failed.Reason}");
        _machine.IsBatchRefused = failed.Fault is not (JournalFault.Corrupt or JournalFault.InputOutput);   // a broken store may have some of it
        _traced.NotStored(failed.Reason);
        throw new NotStoredException(failed);
    }

    private const int VerifiedTogetherMin = 8;   // below it a thread's waking costs more than is won
    private static readonly TimeSpan StoreAgainAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TryRoomAfter = TimeSpan.FromSeconds(10);   // each attempt that fails has the object read again
}
