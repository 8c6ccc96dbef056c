using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>A member's view of a private object: it decrypts the contents, and builds the entries that the member writes.</summary>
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

    /// <summary>Creates the view of a device that has only one key.</summary>
    public MemberSide(SealedObject obj, SecretKey identity) : this(obj, new MemberKeys(null, identity))
    {
    }

    /// <summary>Creates the view of a device. It reads with all its member keys, and writes with the key that has the highest permission.</summary>
    public MemberSide(SealedObject obj, MemberKeys device) : this(obj, device.First) => _device = device;

    /// <summary>Creates a view from explicit secrets.</summary>
    /// <param name="obj">The private object.</param>
    /// <param name="own">The secret for reading and writing.</param>
    /// <param name="more">Further secrets, only for reading.</param>
    public MemberSide(SealedObject obj, MemberSecret own, params ReadOnlySpan<MemberSecret> more)
    {
        (Sealed, _keys) = (obj, [own]);
        _keyring = new(obj, [own, .. more]);
        _contents = new(obj, _keyring);
        _access = new(obj);
        _acting = ActingAs(own);
    }

    /// <summary>The encrypted object, as every peer sees it.</summary>
    public SealedObject Sealed { get; }

    /// <summary>The key with which this device currently writes to the object.</summary>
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

    /// <summary>The objects that replace this object, each with the device that recorded the move. Usually empty.</summary>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => Followed().Moves;

    /// <inheritdoc cref="Contents.AttachmentMentions"/>
    public int AttachmentMentions => Followed().AttachmentMentions;

    /// <summary>Returns the number of changes that are not shown, because the key for them or for one of their predecessors is missing.</summary>
    /// <param name="standing">This device's access state. The result is 0 for a device that may not read.</param>
    public int WaitingForKeyAt(AccessWatch.Standing standing) => standing.Access >= MemberAccess.Read && Followed().Lacking.Count > 0 ? _contents.Waiting : 0;

    /// <summary>
    /// Returns the view for joining by an access invitation.
    /// It writes with the device's newest key, which is on its card, and also reads with the invitation's key.
    /// </summary>
    public MemberSide With(MemberSecret link) => new(Sealed, _device?.All[^1] ?? Own, link);

    /// <summary>True if this device has the permission to write at the latest version.</summary>
    public bool MayWrite => Sealed.Scope.Log.FrontierVersion is var known && Sealed.JudgeFrom(known).Of(Own.Id, known) >= Right.Write;

    /// <summary>Returns this device's access state at the given heads, which are those of the whole log or of its durable prefix.</summary>
    public AccessWatch.Standing StandingAt(DagVersion frontier) => _access.At(frontier, Keys.Select(key => key.Id));

    /// <summary>
    /// Returns the version that this device showed when the log had the given heads. It differs from those heads only if the device had been removed.
    /// </summary>
    public DagVersion ShownThen(DagVersion frontier) => new AccessWatch(Sealed).At(frontier, Keys.Select(key => key.Id)).Last ?? frontier;

    /// <summary>
    /// Returns the decrypted contents, and their version that corresponds to a version of the encrypted log. Null if this device cannot decrypt them.
    /// </summary>
    public (ReplicatedObject Object, DagVersion At)? At(DagVersion version)
    {
        return Followed().Object is { } said ? (said, _contents.At(version)) : null;
    }

    /// <summary>
    /// Yields the payloads for member changes, for keys that are due, and for an operation. Append each payload before requesting the next.
    /// </summary>
    /// <param name="operation">The operation to encrypt, or null for none.</param>
    /// <param name="changes">The changes of members, permissions or invitations.</param>
    /// <param name="on">Returns the version that the next entry is based on.</param>
    public IEnumerable<Literal.Map> Entries(Literal.Map? operation, IReadOnlyList<Change> changes, Func<DagVersion> on)
    {
        foreach (var some in changes.Chunk(SealedEntry.ChangesMax)) yield return Next(null, some, on()).Payload;
        // Hand out keys even without an operation, so that new readers get the key at once, and removed readers lack the next key.
        for (bool isSaid = operation is null && !Chosen().Sealer.IsToHandOut(on()); !isSaid;)
        {
            (var payload, isSaid) = Next(operation, [], on());
            yield return payload;
        }
    }

    /// <summary>Yields the payloads that record that another object replaces this one. Append each payload before requesting the next.</summary>
    public IEnumerable<Literal.Map> Move(ContentHash to, Func<DagVersion> on)
    {
        for (bool isSaid = false; !isSaid;)
        {
            Followed();
            (var payload, isSaid) = Chosen().Sealer.WriteMoved(to, on(), Random());
            yield return payload;
        }
    }

    /// <summary>Returns the keys that encrypt presence at the latest version. The result has no keys if this device may not read.</summary>
    public PresenceKeys KeysOfPresence()
    {
        var (acting, known) = (Chosen(), Sealed.Scope.Log.FrontierVersion);
        var judge = Sealed.JudgeFrom(known);
        // Cache the result, because this runs after every keystroke, and only unencrypted entries can change it.
        if (_presence is var (rights, keys) && rights.Tips.SequenceEqual(judge.From.Tips)) return keys;
        bool isReader = judge.Of(acting.Key.Id, known) >= Right.Read;
        Followed();
        _presence = (judge.From, new(isReader ? acting.Keeper.SafeEpochsAt(known) : []) { AreOwed = acting.Sealer.IsToHandOut(known) });
        return _presence.Value.Keys;
    }

    /// <summary>Yields the payloads of the automatic upkeep, such as keys for new members. Usually there are none.</summary>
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

    // Returns the key to write with. A new key matters only once the log has its card,
    // so the keys are reloaded from the store only when the unencrypted entries have changed.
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
            // Among keys with equal permissions, prefer the newest, because an older key may be about to be removed.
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

    /// <summary>The maximum size of an operation in bytes. It leaves space in the entry for the references to the operation's predecessors.</summary>
    public const int OperationBytesMax = 640 << 10;

    private sealed record Acting(MemberSecret Key, KeyKeeper Keeper, SealedWriter Sealer, Upkeep Upkeep);
}
