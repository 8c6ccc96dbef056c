using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>Writer of a private object: seals what a member says, and hands out keys on the way.</summary>
/// <param name="obj">The object.</param>
/// <param name="contents">What it says here.</param>
/// <param name="keys">Which keys to use.</param>
/// <param name="own">Who writes.</param>
internal sealed class SealedWriter(SealedObject obj, Contents contents, KeyKeeper keys, MemberSecret own)
{
    /// <summary>A create payload of a private object.</summary>
    /// <param name="inner">The create payload of what it is for its members.</param>
    /// <param name="own">Who makes it: an owner, or one of his devices.</param>
    /// <param name="owners">The owners, as <see cref="Owner.Make"/> has them.</param>
    /// <param name="card">The device's card; null for an owner's own key.</param>
    /// <param name="random">32 bytes that nobody can guess.</param>
    public static Literal.Map Create(Literal.Map inner, MemberSecret own, IReadOnlyList<Literal.Map> owners, Card? card, ReadOnlySpan<byte> random)
    {
        byte[] text = JsonText.Write(Literal.Map.Of(("do", inner)));
        var salt = own.SaltOf(random, [.. text, .. CanonicalJson.Write(new Literal.Array([.. owners]))]);
        byte[] seed = own.Derive("seed", salt.ToBytes());
        var name = Keyring.NameOf(seed, own.Id, salt);
        byte[] boxes = [.. owners.Select(owner => Owner.Read(owner, isJudged: true)!).Where(owner => owner.Person.KeyId.ToString() != own.Id)
            .SelectMany(owner => KeyBox.Long(own, salt, new(ContentHash.Parse(owner.Person.KeyId.ToString()), owner.Boxes), seed, name, default))];
        var payload = Literal.Map.Of(
            ("action", "create"), ("type", SealedType.Id), ("owners", new Literal.Array([.. owners])), ("salt", salt.ToString()),
                (SignedPayload.Author, own.Id),
            ("keys", new EpochKeys(name, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral()),
            ("content", ContentOf(text, name, seed, default, own.Id, salt)));
        if (card is not null) payload = payload.With("change", new Literal.Array(new Change.Brings(card).ToLiteral()));
        return payload.With(SignedPayload.Signature, Convert.ToBase64String(own.Signing.Sign(SealedObject.TextOfCreate(payload))));
    }

    /// <summary>Whether somebody at a version lacks a key that this member can give him, or has one that he is to lack.</summary>
    public bool IsToHandOut(DagVersion at)
    {
        if (contents.Object is null || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return false;
        var (epoch, missing) = keys.At(Known);
        return epoch is null || missing.Count > 0;
    }

    /// <summary>The entry that says something on top of a version, and whether it does: where many lack the key, some entries only hand it out.</summary>
    /// <param name="operation">What members are to read; null for nothing.</param>
    /// <param name="changes">What changes about who may do what; then nothing is said with it.</param>
    /// <param name="at">What it stands on.</param>
    /// <param name="random">32 bytes that nobody can guess.</param>
    public (Literal.Map Payload, bool IsSaid) Write(Literal.Map? operation, IReadOnlyList<Change> changes, DagVersion at, ReadOnlySpan<byte> random)
    {
        if (operation is null) return Seal(null, changes, at, random);
        var text = Literal.Map.Of(("do", operation));
        // Who could not open all of it says what he has seen.
        if (!contents.IsWhole(at)) text = text.With("on", contents.Log.PositionOf(contents.At(at)).ToLiteral());
        return Seal(text, changes, at, random);
    }

    /// <summary>The same for the note that the object goes on as another one.</summary>
    public (Literal.Map Payload, bool IsSaid) WriteMoved(ContentHash to, DagVersion at, ReadOnlySpan<byte> random) =>
        Seal(Literal.Map.Of(("moved", to.ToString())), [], at, random);

    /// <summary>The entry that asks for keys.</summary>
    public Literal.Map Ask(IReadOnlyList<ContentHash> epochs, DagVersion at, ReadOnlySpan<byte> random)
    {
        var need = new Literal.Array([.. epochs.Select(epoch => (Literal)epoch.ToString())]);
        return Sign(Begin(CanonicalJson.Write(need), at, random, out _).With("need", need), at);
    }

    /// <summary>The entry that gives a key to some who lack it.</summary>
    public Literal.Map Give(ContentHash epoch, IReadOnlyList<Reader> to, DagVersion at, ReadOnlySpan<byte> random) =>
        Sign(Begin(epoch.ToBytes(), at, random, out var salt).With("keys", keys.Give(epoch, to, salt).ToLiteral()), at);

    // Who writes on an earlier version knows who was removed since, and does not let him read it.
    private DagVersion Known => obj.Scope.Log.FrontierVersion;

    private (Literal.Map Payload, bool IsSaid) Seal(Literal.Map? text, IReadOnlyList<Change> changes, DagVersion at, ReadOnlySpan<byte> random)
    {
        byte[] plain = JsonText.Write(text ?? Literal.Map.Empty);
        var said = new Literal.Array([.. changes.Select(change => (Literal)change.ToLiteral())]);
        var payload = Begin([.. plain, .. CanonicalJson.Write(said)], at, random, out var salt);
        if (changes.Count > 0) payload = payload.With("change", said);
        bool isSaid = changes.Count > 0;
        if (!isSaid)
        {
            var handed = keys.HandOut(Known, salt, out var epoch, out byte[] seed);
            if (handed is not null) payload = payload.With("keys", handed.ToLiteral());
            isSaid = handed is null || handed.Boxes.Count() >= keys.At(Known).Missing.Count;
            if (isSaid && text is not null) payload = payload.With("content", ContentOf(plain, epoch, seed, obj.Id, own.Id, salt));
        }
        return (Sign(payload, at), isSaid);
    }

    private Literal.Map Begin(byte[] said, DagVersion at, ReadOnlySpan<byte> random, out ContentHash salt)
    {
        salt = own.SaltOf(random, [.. said, .. CanonicalJson.Write(obj.Scope.Log.PositionOf(at).ToLiteral())]);
        return Literal.Map.Of(("action", "seal"), ("salt", salt.ToString()));
    }

    private Literal.Map Sign(Literal.Map payload, DagVersion at) =>
        BoundSignature.Sign(payload, own.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(at));

    private static Literal.Map ContentOf(byte[] text, ContentHash epoch, byte[] seed, ContentHash objectId, string author, ContentHash salt) =>
        Literal.Map.Of(("epoch", epoch.ToString()), ("text", Plaintext.Seal(text, seed, objectId, author, salt)));
}
