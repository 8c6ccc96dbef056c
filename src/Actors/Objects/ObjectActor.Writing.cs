using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Entries on their way into the store: what is written here or offered by peers is judged, stored, and then acknowledged.</summary>
/// <remarks>One batch at a time is with the journal; what is admitted meanwhile makes the next.</remarks>
public sealed partial class ObjectActor
{
    private readonly EntryIntake _intake;
    private readonly List<(IActorRef To, ContentHash Entry)> _acks = [];
    private readonly List<(ContentHash Entry, DateTime Since)> _traced = [];   // admitted and not durable
    private IReadOnlyList<JournalEntry>? _storing;
    private IReadOnlyList<ContentHash> _contradicting = [];   // the seals that do, as far as the registry knows
    private bool _isRefused;   // by a store that is well: then nothing of it is there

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
        Receive<ObjectProtocol.Apply>(apply => OnApply([apply.Command]));
        Receive<ObjectProtocol.ApplyAll>(all => OnApply(all.Commands));
        Receive<ObjectProtocol.CreateWith>(OnCreate);
        Receive<ObjectProtocol.Offered>(offered =>
        {
            var from = Sender;
            if (offered.Entries.Count == 1 && IsAlone && !_intake.IsPaused) OnOffered(offered, from, atOnce: true);
            else _intake.Add(offered.Entries, () => OnOffered(offered, from));
        });
        Receive<ObjectProtocol.Take>(take =>
        {
            var (from, asked) = (Sender, _received!);
            _intake.Resume();   // what comes from here tries whether there is room again
            _intake.Add(take.Entries, () => OnTake(take, from, asked), () => from.Tell(new ObjectProtocol.Refused(_stopped)));
        });
        Receive<JudgeNext>(_ => _intake.Next());
        Receive<JournalProtocol.Appended>(stored => { if (stored.Tag == _storing) OnStored(); });   // else an earlier incarnation's
        Receive<JournalProtocol.AppendFailed>(OnNotStored);
        Receive<StoreAgain>(_ => Append());
        Receive<RoomAgain>(_ => _intake.Resume());
    }

    private void OnCreate(ObjectProtocol.CreateWith create)
    {
        if (_readOnly is not null && Replica.Log.Count == 0)
        {
            Sender.Tell(ReadOnly());
            return;
        }
        if (create.Rules is { } rules) Replica.Chosen = rules;
        if (Replica.Log.Count == 0 && _local.Judge([create.Create], AdmitTraced).Refused is [var (_, why)])
        {
            Sender.Tell(new ObjectProtocol.Refused(why));
            OnFetchFailed(new(why.Detail));
            return;
        }
        Acknowledge(Sender, _id);
        StoreNext();
    }

    private void OnApply(IReadOnlyList<IObjectCommand> commands)
    {
        if (_readOnly is not null && Replica.Object is not null)
        {
            Sender.Tell(ReadOnly());
            return;
        }
        var (_, last, refused) = _local.Write(commands, _services.Identity, AdmitTraced);
        if (refused is not null) Sender.Tell(refused);
        else Acknowledge(Sender, last);
        StoreNext(atOnce: IsAlone);
    }

    private void OnOffered(ObjectProtocol.Offered offered, IActorRef from, bool atOnce = false)
    {
        if (_readOnly is not null || _releasing || _isToReadAgain) return;   // no verdict: gossip holds what it has, and asks for no more than its bound
        var judged = _local.Judge(offered.Entries, offered.IsTraced ? AdmitTraced : null);
        if (!judged.IsEmpty) from.Tell(judged);
        StoreNext(atOnce);
    }

    private void OnTake(ObjectProtocol.Take take, IActorRef from, object asked)
    {
        if (_readOnly is not null)
        {
            from.Tell(ReadOnly());
            return;
        }
        if (Replica.Log.Count == 0) Replica.TakeRules(take.Rules);
        var (last, end) = _local.Take(take.Entries);
        if (last is { } taken) Acknowledge(from, taken);
        else if (end is Judgement.Waiting(var on) && on.All(one => one.Object is not null)) _waiting.Add(asked, from, Refusal(RejectCode.Declined, "another object is not here by which it is judged"));
        else
        {
            var why = end is Judgement.Refused(var refusal) ? refusal : ObjectProtocol.Take.Early;
            from.Tell(new ObjectProtocol.Refused(why));
            if (Replica.Log.Count == 0) OnFetchFailed(new(why.Detail));
        }
        StoreNext();
    }

    private Judgement AdmitTraced(Entry entry)
    {
        var since = EntrySpans.Begin();
        var verdict = Replica.Admit(entry);
        EntrySpans.Judged(_id, entry.Hash, since, verdict);
        if (since != default && verdict is Judgement.Admitted) _traced.Add((entry.Hash, DateTime.UtcNow));
        return verdict;
    }

    private void Acknowledge(IActorRef to, ContentHash entry)
    {
        if (Durable.Contains(entry)) to.Tell(new ObjectProtocol.Applied(entry));
        else _acks.Add((to, entry));
    }

    // Whether nothing waits here that could be stored together with the present message's, or would wait for that.
    private bool IsAlone => ((ActorCell)Context).NumberOfMessages == 0 && _intake.IsEmpty;

    private void StoreNext(bool atOnce = false)
    {
        if (!_local.HasUnstored) return;
        ObserveReferences();
        if (_storing is not null) return;
        _storing = _local.TakeUnstored();
        atOnce &= _storing.Count == 1 && _services.Relay.IsNobody();   // a relay is told by the journal's actor how much it hosts
        if (atOnce && _services.Journal is IAppendsAlone store && store.TryAppendAlone(new(_id, _storing, _epoch))) OnStored();
        else Append();
    }

    private void Append() => _services.JournalActor.Tell(new JournalProtocol.Append(new ObjectBatch(_id, _storing!, _epoch), Tag: _storing!));

    private void OnStored()
    {
        _intake.Resume();
        var entries = _storing!;
        _storing = null;
        var stored = _local.Stored(entries);
        var traced = _traced.FindAll(one => Durable.Contains(one.Entry));
        // Peers have the longest way.
        _gossip.Tell(new ObjectProtocol.Judged(stored, [], []) { Traced = traced.ConvertAll(one => one.Entry) });
        GrewForParts();
        TellGrown();
        TellContradiction();
        StoreNext();
        // Followers first: whoever is told of a grant and then uses it finds that the object it is used on has heard of it.
        foreach (var follower in _followers) follower.Tell(new ObjectProtocol.Grew(_id, Durable.Count, entries));
        _acks.RemoveAll(ack =>
        {
            if (!Durable.Contains(ack.Entry)) return false;
            ack.To.Tell(new ObjectProtocol.Applied(ack.Entry));
            return true;
        });
        EntrySpans.Stored(_id, traced);
        _traced.RemoveAll(one => Durable.Contains(one.Entry));
        if (Durable.Count == entries.Count) AskAgain();   // it is here
        _subscribers.Tell(_local);
        TendLater();
        StopIfReleased();
        ReadAgainIfStored();
    }

    private IReadOnlyList<ContentHash> ContradictingSeals => (Replica.Object as ReplicatedSpace)?.ContradictingSeals(Durable.Version) ?? [];

    private void TellContradiction()
    {
        var seals = ContradictingSeals;
        if (seals.Count > 0 && !seals.SequenceEqual(_contradicting)) Context.Parent.Tell(new ObjectsProtocol.Contradicted(_id, ((ReplicatedSpace)Replica.Object!).Create.SealAuthority!, seals));
        _contradicting = seals;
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
        _stopped = new(failed.Fault is JournalFault.MissingPredecessor or JournalFault.Fenced ? RejectCode.Declined : RejectCode.NotStored, $"the journal refused: {failed.Reason}");
        _isRefused = failed.Fault is not (JournalFault.Corrupt or JournalFault.InputOutput);
        EntrySpans.Stored(_id, _traced, new(RejectCode.NotStored, failed.Reason));
        throw new NotStoredException(failed);
    }

    private const int VerifiedTogetherMin = 8;   // below it a thread's waking costs more than is won
    private static readonly TimeSpan StoreAgainAfter = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TryRoomAfter = TimeSpan.FromSeconds(10);   // each attempt that fails has the object read again
}
