using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Member's side of a private object: what it says to this device, and how that is answered.</summary>
internal sealed class MemberSide
{
    private readonly Keyring _keyring;
    private readonly Contents _contents;
    private readonly MemberKeys? _device;
    private readonly AccessWatch _access;
    private IReadOnlyList<MemberSecret> _keys;
    private Acting _acting;
    private (DagVersion Rights, PresenceKeys Keys)? _presence;
    private (int Entries, DagVersion Rights) _chosen = (-1, DagVersion.Empty);

    /// <summary>That of a device with one key.</summary>
    public MemberSide(SealedObject obj, SecretKey identity) : this(obj, new MemberKeys(null, identity))
    {
    }

    /// <summary>That of a device: it reads by all its member keys, and acts by the one that may most.</summary>
    public MemberSide(SealedObject obj, MemberKeys device) : this(obj, device.First) => _device = device;

    /// <summary>That of whoever has a secret.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="own">The secret.</param>
    /// <param name="more">Others by which he reads.</param>
    public MemberSide(SealedObject obj, MemberSecret own, params ReadOnlySpan<MemberSecret> more)
    {
        (Sealed, _keys) = (obj, [own]);
        _keyring = new(obj, [own, .. more]);
        _contents = new(obj, _keyring);
        _access = new(obj);
        _acting = ActingAs(own);
    }

    /// <summary>The object as everybody sees it.</summary>
    public SealedObject Sealed { get; }

    /// <summary>The key by which this device acts here now.</summary>
    public MemberSecret Own => Chosen().Key;

    /// <summary>All member keys of this device.</summary>
    public IReadOnlyList<MemberSecret> Keys
    {
        get
        {
            Chosen();
            return _keys;
        }
    }

    /// <summary>The objects that this one goes on as, each with the device that says so; mostly none.</summary>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => Followed().Moves;

    /// <inheritdoc cref="Contents.AttachmentMentions"/>
    public int AttachmentMentions => Followed().AttachmentMentions;

    /// <summary>How many changes are not shown, since a key for them, or for one that they build on, is not here.</summary>
    /// <param name="standing">How this device stands: one that may not read waits for no key.</param>
    public int WaitingForKeyAt(AccessWatch.Standing standing) => standing.Access >= MemberAccess.Read && Followed().Lacking.Count > 0 ? _contents.Waiting : 0;

    /// <summary>The side of a device that comes by a link. It acts by its newest key, which is on its card, and reads with the link's key at first.</summary>
    public MemberSide With(MemberSecret link) => new(Sealed, _device?.All[^1] ?? Own, link);

    /// <summary>Whether what is written here would count, by all that is known.</summary>
    public bool MayWrite => Sealed.Scope.Log.FrontierVersion is var known && Sealed.JudgeFrom(known).Of(Own.Id, known) >= Right.Write;

    /// <summary>How this device stands at the frontier, or at its durable part.</summary>
    public AccessWatch.Standing StandingAt(DagVersion frontier) => _access.At(frontier, Keys.Select(key => key.Id));

    /// <summary>The version that this device showed at an earlier frontier: that one, unless the device was removed at the time.</summary>
    public DagVersion ShownThen(DagVersion frontier) => new AccessWatch(Sealed).At(frontier, Keys.Select(key => key.Id)).Last ?? frontier;

    /// <summary>What the object says at a version, and that version there; null if it says nothing here.</summary>
    public (ReplicatedObject Object, DagVersion At)? At(DagVersion version)
    {
        return Followed().Object is { } said ? (said, _contents.At(version)) : null;
    }

    /// <summary>The entries that say something, or change who may do what: each is written before the next is made.</summary>
    /// <param name="operation">What members are to read; null for nothing.</param>
    /// <param name="changes">What changes.</param>
    /// <param name="on">The version that the next one stands on.</param>
    public IEnumerable<Literal.Map> Entries(Literal.Map? operation, IReadOnlyList<Change> changes, Func<DagVersion> on)
    {
        foreach (var some in changes.Chunk(SealedEntry.ChangesMax)) yield return Next(null, some, on()).Payload;
        // Whoever reads from now on is given the key at once, and whoever does not has not got the next one.
        for (bool isSaid = operation is null && !Chosen().Sealer.IsToHandOut(on()); !isSaid;)
        {
            (var payload, isSaid) = Next(operation, [], on());
            yield return payload;
        }
    }

    /// <summary>The entries that say that the object goes on as another one.</summary>
    public IEnumerable<Literal.Map> Move(ContentHash to, Func<DagVersion> on)
    {
        for (bool isSaid = false; !isSaid;)
        {
            Followed();
            (var payload, isSaid) = Chosen().Sealer.WriteMoved(to, on(), Random());
            yield return payload;
        }
    }

    /// <summary>The keys of presence, by all that is known. None for a device that may not read.</summary>
    public PresenceKeys KeysOfPresence()
    {
        var (acting, known) = (Chosen(), Sealed.Scope.Log.FrontierVersion);
        var judge = Sealed.JudgeFrom(known);
        // It is asked after every keystroke, and only plain entries change the answer.
        if (_presence is var (rights, keys) && rights.Tips.SequenceEqual(judge.From.Tips)) return keys;
        bool isReader = judge.Of(acting.Key.Id, known) >= Right.Read;
        Followed();
        _presence = (judge.From, new(isReader ? acting.Keeper.SafeEpochsAt(known) : []) { AreOwed = acting.Sealer.IsToHandOut(known) });
        return _presence.Value.Keys;
    }

    /// <summary>The entries that a member's node writes by itself: mostly none.</summary>
    public IEnumerable<Literal.Map> Tend(Func<DagVersion> on) => Chosen().Upkeep.Entries(on, Random);

    private (Literal.Map Payload, bool IsSaid) Next(Literal.Map? operation, IReadOnlyList<Change> changes, DagVersion at)
    {
        Followed();
        return Chosen().Sealer.Write(operation, changes, at, Random());
    }

    private Contents Followed()
    {
        Chosen();
        _contents.Follow();
        return _contents;
    }

    // A key matters here from its card on. So the store is asked for the keys only when the plain entries have changed.
    private Acting Chosen()
    {
        var log = Sealed.Scope.Log;
        if (_device is null || _chosen.Entries == log.Count) return _acting;
        var known = log.FrontierVersion;
        var judge = Sealed.JudgeFrom(known);
        if (!judge.From.Tips.SequenceEqual(_chosen.Rights.Tips))
        {
            _keys = _device.All;
            _keyring.Add(_keys);
            // Among equals the newest: an older one may be about to be removed.
            var best = _keys is [var only] ? only : _keys.Reverse().MaxBy(key => (judge.Of(key.Id, known), Sealed.Knows(key.Id)))!;
            if (best.Id != _acting.Key.Id) _acting = ActingAs(best);
        }
        _chosen = (log.Count, judge.From);
        return _acting;
    }

    private Acting ActingAs(MemberSecret key)
    {
        var keeper = new KeyKeeper(Sealed, _keyring, key);
        var writer = new SealedWriter(Sealed, _contents, keeper, key);
        return new(key, keeper, writer, new(Sealed, _contents, _keyring, keeper, writer, key));
    }

    private byte[] Random()
    {
        var random = new byte[32];
        (Sealed.Scope.Nonces?.Random ?? SystemRandom.Instance).Fill(random);
        return random;
    }

    /// <summary>Longest operation: it fits into an entry together with what it builds on.</summary>
    public const int OperationBytesMax = 640 << 10;

    private sealed record Acting(MemberSecret Key, KeyKeeper Keeper, SealedWriter Sealer, Upkeep Upkeep);
}
