using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Opaque;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>One object as a node has it, whatever runs the node: judges what is written and offered, and answers from what is durable.</summary>
/// <remarks>
/// It stores and sends nothing: its owner gives <see cref="TakeUnstored"/> to the journal, one batch after the other, and then calls
/// <see cref="Stored"/>. In a running peer that is an <see cref="ObjectMachine"/>.
/// </remarks>
/// <param name="replica">Its log and type.</param>
/// <param name="payloads">Its payloads.</param>
/// <param name="tipsMax">How many predecessors an entry that is written here has at most.</param>
internal sealed partial class LocalObject(Replica replica, PayloadStore payloads, int tipsMax = Limits.PrevEntryHashesMax)
{
    private readonly TipChooser _tips = new(replica, tipsMax);
    private int _own = -1;   // the last entry that was written here
    private List<JournalEntry> _unstored = [];
    private bool _isAdmitting;   // an exception then may leave half an entry in the log

    /// <summary>The object's log and type.</summary>
    public Replica Replica => replica;

    /// <summary>What the journal has of it.</summary>
    public DurableReplica Durable { get; } = new(replica, payloads);

    /// <summary>Whether answers are from all that is admitted: for who holds them back until that is durable.</summary>
    public bool AnswersAhead { get; init; }

    /// <summary>Who reads private objects here; null for nobody.</summary>
    public SecretKey? Reader { get; init; }

    /// <summary>Told of an exception in a command, question or delta, whose caller alone is then refused. Null lets the exception pass.</summary>
    public Action<Exception>? CallFailed { get; init; }

    /// <summary>Member's side of a private object; null for an open one, and where nobody reads.</summary>
    public MemberSide? Members => replica.Object is SealedObject obj && Reader is not null
        ? field ??= new(obj, new MemberKeys(payloads.Journal, Reader)) : null;

    /// <summary>Whether this device has come into a private object, so that there may be something to see to: <see cref="LinkMessages.Tend"/>.</summary>
    public bool IsTended => Reader is { } own && replica.Object is SealedObject obj
        && (obj.Knows(own.KeyId.ToString()) || new MemberKeys(payloads.Journal, own).Ids.Any(key => obj.Knows(key.ToString())));

    /// <summary>What there is to see at a version; null if it is for others alone.</summary>
    /// <remarks>A device that was removed goes on showing the last version in which it was a member, in the place of all later ones.</remarks>
    public (ReplicatedObject Object, DagVersion At)? ShownAt(DagVersion version)
    {
        if (replica.Object is not SealedObject) return (replica.Object!, version);
        if (Members is not { } members) return null;
        if (Standing.Last is { } last && replica.Log.Includes(version, last)) return members.At(last);
        return members.At(version);
    }

    private Func<Entry, Judgement> Admit => field ??= replica.Admit;

    private AccessWatch.Standing Standing => Members?.StandingAt(Answered) ?? AccessWatch.Standing.Stranger;

    private DagVersion Answered => AnswersAhead ? replica.Log.FrontierVersion : Durable.Version;

    /// <summary>Writes operations, each on top of the one before, until one is refused.</summary>
    /// <remarks>They stand on all that is known, or on the version that <see cref="ObjectMessages.At"/> names.</remarks>
    /// <param name="commands">The operations.</param>
    /// <param name="author">Who signs them.</param>
    /// <param name="admit">What is called in the place of <see cref="Replica.Admit"/>, by who watches it.</param>
    /// <param name="stamp">Their time and name.</param>
    public Written Write(IReadOnlyList<IObjectCommand> commands, SecretKey author, Func<Entry, Judgement>? admit = null, Stamp stamp = default)
    {
        var admitted = new List<ContentHash>(commands.Count);
        try
        {
            return WriteEach(commands, author, admit ?? Admit, stamp, admitted);
        }
        catch (Exception failure) when (IsOfCall(failure))
        {
            return new(admitted, admitted.LastOrDefault(), RefuseCall(failure));
        }
    }

    /// <summary>Whether the object can go on after an exception. Trouble of the store and broken invariants are mended by reading it again.</summary>
    public bool IsOfCall(Exception failure) =>
        CallFailed is not null && !_isAdmitting && failure is not (JournalException or InvalidDataException or UnreachableException or OutOfMemoryException);

    /// <summary>Reports such an exception, and answers the refusal for its caller.</summary>
    public ObjectProtocol.Refused RefuseCall(Exception failure)
    {
        CallFailed!(failure);
        return Refusal(RejectCode.InvalidOperation, $"the call failed with {failure.GetType().Name}: {failure.Message}");
    }

    private Written WriteEach(IReadOnlyList<IObjectCommand> commands, SecretKey author, Func<Entry, Judgement> admit, Stamp stamp, List<ContentHash> admitted)
    {
        ContentHash last = default;
        if (WhyNotUsable() is { } unusable) return new([], last, unusable);
        replica.AssumeObserved();
        if (WhyNotPlanned(ref commands) is { } unplanned) return new([], last, new(unplanned));
        if (WhyNotConcurrent(ref commands) is { } stale) return new([], last, new(stale));
        if (WhyNotAll(commands, author) is { } forbidden) return new([], last, new(forbidden));
        foreach (var command in commands)
        {
            var on = replica.Log.FrontierVersion;
            if (command is ObjectMessages.At(var seen, _) && WhyNotOn(seen, last, out on) is { } unknown) return new(admitted, last, new(unknown));
            replica.Object!.Scope.Nonces?.Prepare(stamp, followsOwn: _own >= 0 && on.Tips.Length <= tipsMax && replica.Log.Includes(on, _own));
            if (replica.Object is SealedObject)
            {
                if (WhyNotSealed(command, on, author) is { } sealing) return new(admitted, last, new(sealing));
                continue;
            }
            if (TryBuild(command, on, author, out var why) is not { } payload) return new(admitted, last, new(why));
            if (replica.Object!.Scope.Held?.WhyNotWritten(replica.Object, (Literal.Map)payload) is { } missing) return new(admitted, last, new(missing));
            if (on.Tips.Length > tipsMax)
            {
                int own = command is ObjectMessages.At ? on.Tips[^1] : _own;
                if (_tips.Choose((Literal.Map)payload, on, own, author, Append, out why) is not { } chosen) return new(admitted, last, new(why));
                (payload, on) = (replica.Object.SignedAt((Literal.Map)payload, chosen, author), chosen);
            }
            if (Append(payload, on, out why) < 0) return new(admitted, last, new(why) { More = command.Explain(replica.Object, on, author) });
        }
        return new(admitted, last, null);

        Reject? WhyNotSealed(IObjectCommand command, DagVersion on, SecretKey signer)
        {
            if (command is ObjectMessages.At seen) command = seen.Command;
            if (Members is not { } members) return NotForUs;
            on = Fewer(on);
            Reject why = default;
            var removed = members.StandingAt(replica.Log.FrontierVersion).End;
            if (command is IMemberCommand about)
            {
                if (last == default) last = replica.Id;   // where there is nothing to write
                // A removed device can still come in again, or write by the recovery phrase.
                if (WhyNotWritten(now => about.Entries(members, now, out why) ?? [], on) is not { } refusal) return why == default ? null : why;
                return removed?.Explained(refusal) ?? refusal;
            }
            if (removed is not null) return removed.Refusal;
            if (ShownAt(on) is not var (said, at)) return NotForUs;
            if (members.Moves is [var move, ..]) return MoveMessages.Refusal(move.To);
            if (!members.MayWrite) return NoWriter;   // on an earlier version it would be void at once
            if (Build(command, said, at, signer, out why) is not Literal.Map operation) return why;
            if (JsonText.Write(operation.Without(GuardedObject.Nonce)).Length > MemberSide.OperationBytesMax)
                return new(RejectCode.OverLimit, $"an operation in a private object has at most {MemberSide.OperationBytesMax:N0} bytes");
            if (said.Check(operation, at) is Verdict.Refused(var refused)) return refused;
            // New keys stand on all that is known: so whoever has them has heard of all removals before, and gives them to nobody who is gone.
            if (Fewer(replica.Log.FrontierVersion) is var known && !replica.Log.Includes(on, known)
                && WhyNotWritten(now => members.Entries(null, [], now), known) is { } unsaid) return unsaid;
            return WhyNotWritten(now => members.Entries(operation, [], now), on);

            DagVersion Fewer(DagVersion version) => version.Tips.Length > tipsMax ? members.Sealed.Fewer(version, tipsMax, _own) : version;
        }

        Reject? WhyNotWritten(Func<Func<DagVersion>, IEnumerable<Literal.Map>> entries, DagVersion on)
        {
            foreach (var payload in entries(() => on))
            {
                if (Append(payload, on, out var why) is var entry && entry < 0) return why;
                on = replica.Log.MinimalCover(replica.Log.VersionOf([.. on.Tips, entry]));
            }
            return null;
        }

        int Append(Literal payload, DagVersion on, out Reject why)
        {
            why = default;
            var entry = Entry.Make(payload, replica.Log.PositionOf(on), replica.Rules.Spelling);
            _isAdmitting = true;
            var verdict = admit(entry);
            if (verdict is Judgement.Admitted(_, var tags))
            {
                admitted.Add(entry.Hash);
                _unstored.Add(payloads.Record(entry, tags));
            }
            _isAdmitting = false;
            switch (verdict)
            {
                case Judgement.Refused(var refusal): why = refusal; return -1;
                case Judgement.Waiting: why = new(RejectCode.InvalidOperation, "something that the operation depends on is not here yet"); return -1;
            }
            last = entry.Hash;
            replica.Log.TryIndex(last, out _own);
            return _own;
        }
    }

    /// <summary>Judges entries that a peer offers, or the create entry. What is admitted is in no list: it is told when it is durable.</summary>
    /// <param name="offered">The entries.</param>
    /// <param name="admit">As for <see cref="Write"/>.</param>
    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered, Func<Entry, Judgement>? admit = null)
    {
        List<ContentHash> known = [], deferred = [];
        List<(ContentHash, Reject)> refused = [];
        admit ??= Admit;
        foreach (var entry in offered)
        {
            switch (admit(entry))
            {
                case Judgement.Admitted(_, var tags): _unstored.Add(payloads.Record(entry, tags)); break;
                case Judgement.Known: if (Durable.Contains(entry.Hash)) known.Add(entry.Hash); break;
                case Judgement.Refused(var why): refused.Add((entry.Hash, why)); break;
                case Judgement.Waiting:
                    // What waits for a predecessor builds on something refused or deferred above, which says it all.
                    if (replica.Log.MissingOf(entry.Header.PrevEntryHashes).Count == 0) deferred.Add(entry.Hash);
                    break;
            }
        }
        return new(known, refused, deferred);
    }

    /// <summary>Judges entries that somebody here has brought, up to the first that cannot stand. One that waits for another of them comes after it.</summary>
    /// <returns>The last one that is here now, if any, and the verdict on the last one that was judged.</returns>
    public (ContentHash? Last, Judgement? End) Take(IReadOnlyList<Entry> brought)
    {
        ContentHash? last = null;
        Judgement? end = null;
        for (int round = 0, before = int.MaxValue; round < RoundsAtOnce && brought.Count > 0 && brought.Count < before; round++)
        {
            before = brought.Count;
            var early = new List<Entry>();
            foreach (var entry in brought)
            {
                end = replica.Admit(entry);
                if (end is Judgement.Waiting(var on) && on.All(one => one.Object is null))
                {
                    early.Add(entry);
                    continue;
                }
                if (end is Judgement.Refused or Judgement.Waiting) return (last, end);
                if (end is Judgement.Admitted(_, var tags)) _unstored.Add(payloads.Record(entry, tags));
                last = entry.Hash;
            }
            brought = early;
        }
        return (last, end);
    }

    /// <summary>Whether something is admitted that was not taken for the journal yet.</summary>
    public bool HasUnstored => _unstored.Count > 0;

    /// <summary>Takes what was admitted since the last time.</summary>
    public IReadOnlyList<JournalEntry> TakeUnstored()
    {
        var taken = _unstored;
        _unstored = [];
        return taken;
    }

    /// <summary>The same, but of an attachment about 1 MiB: other objects' commits go between. The rest is for after <see cref="Stored"/>.</summary>
    public IReadOnlyList<JournalEntry> TakeNextUnstored()
    {
        if (replica.Object is not AttachmentObject || _unstored.Count <= PiecesTogetherMax) return TakeUnstored();
        var taken = _unstored[..PiecesTogetherMax];
        _unstored.RemoveRange(0, PiecesTogetherMax);
        return taken;
    }

    /// <summary>The journal has what was taken.</summary>
    public IReadOnlyList<ContentHash> Stored(IReadOnlyList<JournalEntry> entries)
    {
        var names = new ContentHash[entries.Count];
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = entries[i].Entry;
            payloads.Stored(names[i], isWanted: names.Length <= CachedTogetherMax);
        }
        Durable.AdvanceTo(Durable.Count + names.Length);
        return names;
    }

    /// <summary>Answers a question about what is durable: with <see cref="ObjectProtocol.Answered"/> or <see cref="ObjectProtocol.Refused"/>.</summary>
    /// <exception cref="MissingDependencyException">It needs another object that is not here yet.</exception>
    public object Answer(ObjectProtocol.Ask ask)
    {
        if (Durable.Count == 0) return ObjectProtocol.NotHere(replica.Id);
        if (WhyNotUsable() is { } unusable) return unusable;
        var version = Answered;
        if (ask.At is { } past && WhyNoVersion(past, out version) is { } unknown) return new ObjectProtocol.Refused(unknown);
        try
        {
            // What everybody sees of a private object, too.
            if (ask.Query is MemberMessages.GetMembers or LinkMessages.GetLinks or ObjectMessages.Counting)
                return new ObjectProtocol.Answered(ask.Query.Answer(replica.Object!, version));
            if (ask.Query is PresenceMessages.GetKeys) return new ObjectProtocol.Answered(PresenceMessages.GetKeys.Of(Members));
            if ((ask.Query is AccessMessages.AsMembersSee ? Members?.At(version) : ShownAt(version)) is var (shown, at))
            {
                if (ask.Query is not ObjectMessages.Since since || shown == replica.Object) return new ObjectProtocol.Answered(ask.Query.Answer(shown, at));
                // Versions of a private object name what everybody sees of it.
                if (WhyNoVersion(since.Version, out var before) is { } lost) return new ObjectProtocol.Refused(lost);
                if (before.Tips.Length > 0) before = ShownAt(since.WasFrontier ? Members!.ShownThen(before) : before)!.Value.At;
                var change = since.Delta.Between(shown, before, at);
                return new ObjectProtocol.Answered(new ObjectMessages.Changed(change, replica.Log.PositionOf(version)));
            }
            // A subscriber hears of all of it once this device is let in.
            return ask.Query is ObjectMessages.Since { Version: var told }
                ? new ObjectProtocol.Answered(new ObjectMessages.Changed(null, told)) : new ObjectProtocol.Refused(NotForUs);
        }
        catch (ArgumentException mistake)   // the caller's
        {
            return new ObjectProtocol.Refused(Reject.Of(mistake));
        }
        catch (NotHeldException missing)
        {
            return Refusal(RejectCode.Declined, missing.Message);
        }
        catch (Exception failure) when (failure is not MissingDependencyException && IsOfCall(failure))
        {
            return RefuseCall(failure);
        }
    }

    /// <summary>How it stands: <see cref="ObjectProtocol.Status"/>, or <see cref="ObjectProtocol.Refused"/> where nothing is here.</summary>
    public object Status
    {
        get
        {
            if (Durable.Count == 0) return ObjectProtocol.NotHere(replica.Id);
            var shown = ShownAt(Durable.Version)?.Object ?? replica.Object!;
            var standing = Standing;
            return new ObjectProtocol.Status(replica.Id, shown.TypeId, Count, AnswersAhead ? replica.Log.Frontier : Durable.Frontier)
            {
                IsPrivate = replica.Object is SealedObject,
                Access = standing.Access,
                EndedBy = standing.End?.By,
                EndCause = standing.End?.Cause ?? default,
                OnlyHere = standing.End?.OnlyHere ?? 0,
                WaitingForKey = Members?.WaitingForKeyAt(standing) ?? 0,
                MissingEntries = payloads.Journal.QuarantinedOf(replica.Id),
                Moves = Members?.Moves is [_, ..] moves ? moves.Select(move => new ObjectMove(move.To, KeyId.Parse(move.Author))).ToArray() : [],
            };
        }
    }

    /// <summary>Durable entries with their payloads.</summary>
    public ObjectProtocol.Log Log(ObjectProtocol.GetLog get)
    {
        var entries = new List<Entry>();
        for (int i = Math.Max(0, get.From); i < Count && entries.Count < get.CountMax; i++)
        {
            if (!Entry.TryMake(replica.Log.HeaderOf(i), payloads.PayloadOf(replica.Log.HashOf(i)), out var entry, out var why))
                throw new InvalidDataException(why.ToString());
            entries.Add(entry);
        }
        return new(entries, Count);
    }

    /// <summary>Why nobody here can write it or ask about what it says; null where they can.</summary>
    /// <remarks>docs/protocol/types.md: what is of an unknown type is kept, served, counted, listed; what it says is for those who know the type.</remarks>
    public ObjectProtocol.Refused? WhyNotUsable()
    {
        if (replica.Object is null) return ObjectProtocol.NotHere(replica.Id);
        if (replica.Object is not OpaqueObject) return null;
        string type = Reject.Excerpt(replica.Object.TypeId);
        return Refusal(RejectCode.Unsupported, $"the type '{type}' of object {replica.Id} is not known here: it is kept and relayed unread");
    }

    private int Count => AnswersAhead ? replica.Log.Count : Durable.Count;

    // What somebody can have seen: what is answered from.
    private Reject? WhyNoVersion(Position past, out DagVersion version)
    {
        if (replica.Log.TryVersion(past, out version!) && (version.Tips.Length == 0 || version.Tips[^1] < Count)) return null;
        var lacked = past.FirstOrDefault(entry => !Durable.Contains(entry), past[0]);
        return new(RejectCode.InvalidOperation, $"object {replica.Id} has no such version here: it lacks entry {lacked}");
    }

    // Whoever writes several operations has seen those before.
    private Reject? WhyNotOn(Position seen, ContentHash last, out DagVersion on)
    {
        if (WhyNoVersion(seen, out on) is { } unknown) return unknown;
        if (on.Tips.Length == 0) return new(RejectCode.InvalidOperation, "nothing can be written at the version before the first entry");
        if (replica.Log.TryIndex(last, out int own)) on = replica.Log.VersionOf([.. on.Tips, own]);
        on = replica.Log.MinimalCover(on);
        if (on.Tips.SequenceEqual(replica.Log.FrontierVersion.Tips)) on = replica.Log.FrontierVersion;   // which is quicker to ask about
        return null;
    }

    // A caller's mistake is no reason for the object to die.
    private static Literal? Build(IObjectCommand command, ReplicatedObject target, DagVersion on, SecretKey author, out Reject why)
    {
        try
        {
            return command.Build(target, on, author, out why);
        }
        catch (Exception mistake) when (mistake is ArgumentException or MissingDependencyException or NotHeldException)
        {
            why = Reject.Of(mistake);
            return null;
        }
    }

    private Literal? TryBuild(IObjectCommand command, DagVersion on, SecretKey author, out Reject why)
    {
        try
        {
            if (Build(command is ObjectMessages.At at ? at.Command : command, replica.Object!, on, author, out why) is not { } payload) return null;
            var all = replica.Log.FrontierVersion;
            if (payload is not Literal.Map operation || ReferenceEquals(on, all) || replica.Log.Includes(on, all)) return payload;
            // Otherwise it would be void at once, or make void what its author has not seen.
            if (replica.Object!.DecidesAboutOthers(operation)) why = NotOnAll;
            else if (replica.Object.WhyNotAllowed(operation, all) is { } lost) why = lost;
            else return payload;
            return null;
        }
        catch (Exception mistake) when (mistake is ArgumentException or MissingDependencyException or NotHeldException)   // no reason for the object to die
        {
            why = Reject.Of(mistake);
            return null;
        }
    }

    private static ObjectProtocol.Refused Refusal(RejectCode code, string detail) => new(new(code, detail));

    /// <summary>Refusal of who asks what a private object says, and is no member.</summary>
    public static readonly Reject NotForUs = new(RejectCode.Declined, "the object is private, and this device is no member of it, or has not got its key yet");

    private static readonly Reject NoWriter = new(RejectCode.InvalidOperation, "the author may not write");

    private static readonly Reject NotOnAll =
        new(RejectCode.InvalidOperation, "a change that affects the writes of others must be based on all that is known, not on an earlier version");

    private const int CachedTogetherMax = 256;   // of more that are stored together each would only drive out the one before
    private const int PiecesTogetherMax = 16;
    private const int RoundsAtOnce = 8;   // others have their turn between them

    /// <summary>Outcome of commands: the entries that they made, the last of them or the one that was here already, and why the next was refused.</summary>
    public sealed record Written(IReadOnlyList<ContentHash> Admitted, ContentHash Last, ObjectProtocol.Refused? Refused)
    {
        /// <summary>The writer's answer: <see cref="ObjectProtocol.Applied"/> or <see cref="ObjectProtocol.Refused"/>.</summary>
        public object AnswerTo(Byline? by)
        {
            var entries = by is null ? null : Admitted;
            return Refused is null ? new ObjectProtocol.Applied(Last) { Entries = entries } : Refused with { Entries = entries };
        }
    }
}
