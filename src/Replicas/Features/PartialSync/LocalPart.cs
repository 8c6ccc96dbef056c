using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Parts;

/// <summary>A part of an object as a node has it, whatever runs the node: what it stands on, what came since, and the object that these make.</summary>
/// <remarks>The object is an ordinary one on a log that begins with a state, so commands and questions are those of whole objects.</remarks>
internal sealed class LocalPart(
    ContentHash id, PartTerms terms, IJournal journal, TypeRegistry types, IForeignObjects foreign, SecretKey identity, IRandomSource random) : IPartReplica
{
    private readonly StoredPart _stored = new(journal, id);
    private readonly List<Entry> _own = [];
    private PartBase? _base;
    private Entry? _create;
    private int _baseCount;

    /// <summary>The object; null before there is a base.</summary>
    public LocalObject? Object { get; private set; }

    /// <inheritdoc cref="LocalObject.CallFailed"/>
    public Action<Exception>? CallFailed { get; init; }

    /// <inheritdoc cref="StoredPart.MayName"/>
    public Action<ContentHash>? MayName { get => _stored.MayName; set => _stored.MayName = value; }

    /// <summary>The object's create entry, once it is known.</summary>
    public Entry? Create => _create ?? _base?.Create;

    public ContentHash Id => id;

    public StateHead? Base => _base?.Claim.Head;

    public Position Frontier => Object?.Durable.Frontier ?? Position.Empty;

    public IReadOnlyList<Entry> Followed => Object is null ? [] : [.. Object.Log(new(_baseCount, int.MaxValue)).Entries];

    public IReadOnlyList<Entry> OwnUncovered => _own;

    public IReadOnlyList<WantedRange> Wanted { get; private set; } = [];

    public IReadOnlyList<HeldRange> Held => _base?.Ranges ?? [];

    // What is wanted does not change while a part is open.
    public bool IsLacking => _base is null || Wanted.Any(range => !_base.Ranges.Any(range.IsMetBy));

    /// <summary>How far the part has come: while a capability object lacks what it is judged by, it is neither read nor written.</summary>
    /// <param name="shown">What peers have shown of it.</param>
    public SyncProgress ProgressOf(SyncProgress shown) =>
        Object?.Replica.Object!.CheckReadable(Object.Durable.Version) is Verdict.Waiting ? shown with { Waiting = shown.Waiting + 1 } : shown;

    /// <summary>What the answers rest on.</summary>
    public PartStatus? Status => _base is null ? null : new(_base.Holds, _base.Claim.Author.KeyId, _base.At, _own.Count) { IsWholeComing = terms.ThenWhole };

    public bool Contains(ContentHash entry) => Base?.Tips.Contains(entry) == true
        || (Object?.Replica.Log.TryIndex(entry, out int number) == true && number >= _baseCount);

    // The node's own key is believed, and the keys that its owner has named.
    public bool Believes(StateClaim claim)
    {
        bool isOfThisObject = claim.Head.Object == id && claim.Head.TypeId == ((Literal.Map?)Create?.Payload)?.Text("type");
        if (!isOfThisObject) return false;
        var author = claim.Author.KeyId;
        bool isTrusted = author == identity.KeyId || terms.Trusted.Contains(author);
        return isTrusted && !FalseClaims.Has(journal, author);
    }

    /// <summary>Takes up what is stored.</summary>
    /// <param name="observe">Has the capability objects ready, by which the entries since are judged again.</param>
    public void Open(Action<IEnumerable<ContentHash>> observe)
    {
        if (_stored.Read() is not var (found, since) || !TryBegin(found, out _)) return;
        observe(Object!.Replica.References);
        Object.Replica.AssumeObserved();   // what was written here was signed in that way
        foreach (var (entry, isOwn) in since) Take(entry, isOwn);
    }

    /// <summary>The object's create entry has been found; null, or why there is no such part of it.</summary>
    public Reject? Found(Entry create)
    {
        if (create.Hash != id || create.Payload is not Literal.Map payload) return new(RejectCode.HashMismatch, "that is another object");
        string typeId = payload.Text("type") ?? "";
        if (terms.WhyNotOf(typeId) is { } unfit) return new(RejectCode.InvalidOperation, unfit);
        if (!types.TryGet(typeId, out var type)) return new(RejectCode.Unsupported, $"the type '{Reject.Excerpt(typeId)}' is not known here");
        if (type.CheckCreate(payload, types, null) is { } invalid) return invalid;
        var (name, isKeyed) = PartSelection.CollectionOf(typeId)!.Value;
        var wanted = new List<WantedRange> { new(StateNames.Authority, true, StateRange.All) };
        foreach (var selection in terms.Selections)
        {
            selection.TryWish(typeId, out var range, out _);
            wanted.Add(new(name, isKeyed, range));
        }
        (_create, Wanted) = (create, wanted);
        return null;
    }

    /// <summary>Goes on from another state, and keeps it, unless it is none of this object or something was written here meanwhile.</summary>
    /// <param name="to">The claim that was believed, and what was shown of the state.</param>
    /// <param name="at">The time, to be kept.</param>
    /// <param name="now">The time of the sync machine.</param>
    /// <returns>What the sync machine is to hear: <see cref="SyncInput.EntriesAdmitted"/> if the part has moved.</returns>
    public SyncInput Move(SyncEffect.BaseMoved to, DateTimeOffset at, TimeSpan now)
    {
        var root = to.Claim.Head.Root;
        if (_own.Any(entry => !to.Own.Contains(entry.Hash))) return new SyncInput.EntryDeferred(root, now);
        var since = Followed;
        var next = new PartBase(Create!, to.Claim, to.Ranges, at, terms.Text) { Rules = Object?.Replica.KnownRules };
        if (!TryBegin(next, out var why)) return new SyncInput.EntryRefused(root, why, now);
        bool isStored = TryStore(() =>
        {
            _stored.Move(next with { Rules = Object!.Replica.KnownRules });
            _own.Clear();   // the state has them, or it would not have been taken
            foreach (var entry in since) if (Take(entry, isOwn: false)) _stored.Add(entry, isOwn: false);   // what came while it was being shown
        }, out _);
        return isStored ? new SyncInput.EntriesAdmitted([], now) : new SyncInput.EntryDeferred(root, now);
    }

    /// <summary>The claim that the part rests on; null before there is a base.</summary>
    public StateClaim? Claim => _base?.Claim;

    /// <summary>How many entries the object is known to have.</summary>
    public int Entries => Base is null ? 0 : Base.Entries + Object!.Replica.Log.Count - _baseCount;

    /// <summary>Judges entries of a peer, and keeps those that are admitted. What stands beside the part is put off: the next state has it.</summary>
    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered)
    {
        var judged = Object!.Judge(offered);
        var here = Object.TakeUnstored().Select(entry => entry.Entry).ToHashSet();
        if (!TryStore(() => { foreach (var entry in offered) if (here.Contains(entry.Hash)) _stored.Add(entry, isOwn: false); }, out _))
            return new([], [], [.. offered.Select(entry => entry.Hash)]);
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        here.UnionWith(judged.Admitted);
        var beside = offered.Select(entry => entry.Hash).Except(here).Except(judged.Refused.Select(one => one.Entry));
        return judged with { Admitted = [.. here], Deferred = [.. beside] };
    }

    /// <summary>Writes operations, and keeps them.</summary>
    public LocalObject.Written Write(IReadOnlyList<IObjectCommand> commands, Stamp stamp = default)
    {
        LocalObject.Written written = null!;
        if (!TryStore(() => written = Object!.Write(commands, identity, AdmitOwn, stamp), out var why)) return new([], default, new(why));
        Object!.TakeUnstored();   // the settings have them
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        return written;
    }

    private Judgement AdmitOwn(Entry entry)
    {
        var verdict = Object!.Replica.Admit(entry);
        if (verdict is not Judgement.Admitted) return verdict;
        _stored.Add(entry, isOwn: true);
        _own.Add(entry);
        return verdict;
    }

    // Where the store has no room, what is stored is read again: the next write would stand on what is in memory alone.
    private bool TryStore(Action change, out Reject why)
    {
        why = default;
        try
        {
            change();
            return true;
        }
        catch (JournalException failure)
        {
            why = new(RejectCode.NotStored, $"the store refused: {failure.Message}");
            (Object, _base) = (null, null);
            _own.Clear();
            Open(_ => { });
            return false;
        }
    }

    private bool TryBegin(PartBase from, out Reject why)
    {
        why = default;
        var payloads = new PayloadStore(id, journal, 0);
        try
        {
            void Hold(ContentHash name, Literal.Map payload) => payloads.Hold(name, JsonText.Write(payload));
            var replica = Replica.OpenPart(from.Create, from.Claim.Head.Tips, new(from.Ranges, from.Holds), payloads, Hold, types, foreign, random, from.Rules);
            (Object, _base, _baseCount) = (new(replica, payloads) { CallFailed = CallFailed }, from, replica.Log.Count);
            Object.Durable.AdvanceTo(_baseCount);
            return true;
        }
        catch (InvalidDataException wrong)
        {
            return Reject.Refuse(RejectCode.InvalidOperation, wrong.Message, out why);
        }
    }

    private bool Take(Entry entry, bool isOwn)
    {
        var judged = Object!.Judge([entry]);
        bool isHere = Object.TakeUnstored().Count > 0;
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        if (isOwn && judged.Refused.Count == 0) _own.Add(entry);   // what cannot be judged yet is for peers who can
        return isHere;
    }
}
