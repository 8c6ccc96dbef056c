namespace Hhs.Model;

/// <summary>
/// Builds the payloads of a private object. It encrypts a member's operations, and attaches the encryption key for the readers that lack
/// it, encrypted for each of them.
/// </summary>
/// <param name="obj">The private object.</param>
/// <param name="contents">The object's decrypted contents on this device.</param>
/// <param name="keys">Chooses the epoch to encrypt with.</param>
/// <param name="own">The author's secret.</param>
internal sealed class PrivateWriter(PrivateObject obj, LazyContents contents, KeyRotation keys, MemberSecret own)
{
    /// <summary>Builds the signed create payload of a private object.</summary>
    /// <param name="inner">The create payload of the object to encrypt, which only members see.</param>
    /// <param name="own">The secret of the author, which is an owner or an owner's device.</param>
    /// <param name="owners">The owners, each as returned by <see cref="Owner.Create"/>.</param>
    /// <param name="card">The signed statement that the author is an owner's device, or null if the author is an owner's personal key.</param>
    /// <param name="random">32 cryptographically random bytes.</param>
    public static Literal.Map Create(Literal.Map inner, MemberSecret own, IReadOnlyList<Literal.Map> owners, Card? card, ReadOnlySpan<byte> random)
    {
        byte[] text = JsonText.Write(Literal.Map.Of(("do", inner)));
        var salt = own.SaltOf(random, [.. text, .. CanonicalJson.Write(new Literal.Array([.. owners]))]);
        byte[] seed = own.Derive("seed", salt.ToBytes());
        var name = Keyring.NameOf(seed, own.Id, salt);
        byte[] boxes = [.. owners.Select(owner => Owner.Read(owner, isVerified: true)!).Where(owner => owner.Person.KeyId.ToString() != own.Id)
            .SelectMany(owner => KeyBox.CreateLong(own, salt, new(ContentHash.Parse(owner.Person.KeyId.ToString()), owner.Boxes), seed, name, default))];
        var payload = Literal.Map.Of(
            ("action", "create"), ("type", PrivateType.Id), ("owners", new Literal.Array([.. owners])), ("salt", salt.ToString()),
                (SignedPayload.Author, own.Id),
            ("keys", new EpochKeys(name, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral()),
            ("content", ContentOf(text, name, seed, default, own.Id, salt)));
        if (card is not null) payload = payload.With("change", new Literal.Array(new AccessChange.AddDevice(card).ToLiteral()));
        return payload.With(SignedPayload.Signature, Convert.ToBase64String(own.Signing.Sign(PrivateObject.SignedBytesOfCreate(payload))));
    }

    /// <summary>Returns true if this member should distribute keys, because a reader lacks the current key or the key must be rotated.</summary>
    public bool ShouldDistributeKeys(DagVersion at)
    {
        if (contents.Create is null || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return false;
        var (epoch, missing) = keys.At(LatestVersion);
        return epoch is null || missing.Count > 0;
    }

    /// <summary>Yields the payloads that give a safe key to all readers, if they need one. Append each payload before requesting the next.</summary>
    /// <param name="baseVersion">Returns the version that the next entry is based on.</param>
    /// <param name="random">Returns 32 cryptographically random bytes.</param>
    public IEnumerable<Literal.Map> DistributeKeys(Func<DagVersion> baseVersion, Func<byte[]> random)
    {
        for (bool isDone = !ShouldDistributeKeys(baseVersion()); !isDone;)
        {
            (var payload, isDone) = Seal(null, [], baseVersion(), random());
            yield return payload;
        }
    }

    /// <summary>Builds the signed payload for an operation, or for changes of rights.</summary>
    /// <remarks>
    /// Readers that lack the encryption key get it in the same payload.
    /// If there are too many for one entry, the payload holds only keys and not the operation, and <c>IsSaid</c> is false.
    /// The caller must then append that payload and call again.
    /// </remarks>
    /// <param name="operation">The operation to encrypt, or null for none.</param>
    /// <param name="changes">The changes of rights. If there are any, the entry has no content.</param>
    /// <param name="at">The version that the entry is based on.</param>
    /// <param name="random">32 cryptographically random bytes.</param>
    public (Literal.Map Payload, bool IsSaid) Write(Literal.Map? operation, IReadOnlyList<AccessChange> changes, DagVersion at, ReadOnlySpan<byte> random)
    {
        if (operation is null) return Seal(null, changes, at, random);
        var text = Literal.Map.Of(("do", operation));
        // If this device could not decrypt some entries, the author has not seen their contents.
        // The new entry's predecessors would suggest otherwise. So record in the "on" field which decrypted entries the operation is really based on.
        if (contents.Read().MustNameHeads(at)) text = text.With("on", contents.Read().HeadsToName(at, own.Id).ToLiteral());
        return Seal(text, changes, at, random);
    }

    /// <summary>Builds the signed payload for changes of rights. It tells a time, unless that is 0: see <see cref="EntryTime"/>.</summary>
    public Literal.Map Decide(IReadOnlyList<AccessChange> changes, long time, DagVersion at, ReadOnlySpan<byte> random) =>
        Seal(null, changes, at, random, time).Payload;

    /// <summary>
    /// Builds the payload that tells members, in encrypted form, that the object <paramref name="to"/> replaces this object.
    /// As with <see cref="Write"/>, append the payload and call again if <c>IsSaid</c> is false.
    /// </summary>
    public (Literal.Map Payload, bool IsSaid) WriteMoved(ContentHash to, DagVersion at, ReadOnlySpan<byte> random) =>
        Seal(Literal.Map.Of(("moved", to.ToString())), [], at, random);

    /// <summary>Builds the payload that asks other members for the encryption keys of the given epochs (key periods).</summary>
    public Literal.Map RequestKeys(IReadOnlyList<ContentHash> epochs, DagVersion at, ReadOnlySpan<byte> random)
    {
        var need = new Literal.Array([.. epochs.Select(epoch => (Literal)epoch.ToString())]);
        return Sign(StartPayload(CanonicalJson.Write(need), at, random, out _).With("need", need), at);
    }

    /// <summary>Builds the payload that sends the encryption key of an epoch (key period) to readers that lack it.</summary>
    public Literal.Map SendKey(ContentHash epoch, IReadOnlyList<KeyRecipient> to, DagVersion at, ReadOnlySpan<byte> random) =>
        Sign(StartPayload(epoch.ToBytes(), at, random, out var salt).With("keys", keys.CreateBoxes(epoch, to, salt).ToLiteral()), at);

    // The version at which the encryption key is chosen.
    // It is the latest version even for a write that is based on an earlier one, so that members who were removed since cannot decrypt the write.
    private DagVersion LatestVersion => obj.Scope.Log.FrontierVersion;

    private (Literal.Map Payload, bool IsSaid) Seal(
        Literal.Map? text, IReadOnlyList<AccessChange> changes, DagVersion at, ReadOnlySpan<byte> random, long time = 0)
    {
        byte[] plain = JsonText.Write(text ?? Literal.Map.Empty);
        var changeList = new Literal.Array([.. changes.Select(change => (Literal)change.ToLiteral())]);
        var payload = StartPayload([.. plain, .. CanonicalJson.Write(changeList)], at, random, out var salt);
        if (changes.Count > 0) payload = payload.With("change", changeList).With("salt", EntryTime.AddTo(salt, time).ToString());
        bool isComplete = changes.Count > 0;
        if (!isComplete)
        {
            var distributed = keys.DistributeKeys(LatestVersion, salt, out var epoch, out byte[] seed);
            if (distributed is not null) payload = payload.With("keys", distributed.ToLiteral());
            isComplete = distributed is null || distributed.Boxes.Count() >= keys.At(LatestVersion).Missing.Count;
            if (isComplete && text is not null) payload = payload.With("content", ContentOf(plain, epoch, seed, obj.Id, own.Id, salt));
        }
        return (Sign(payload, at), isComplete);
    }

    private Literal.Map StartPayload(byte[] body, DagVersion at, ReadOnlySpan<byte> random, out ContentHash salt)
    {
        salt = own.SaltOf(random, [.. body, .. CanonicalJson.Write(obj.Scope.Log.PositionOf(at).ToLiteral())]);
        return Literal.Map.Of(("action", "seal"), ("salt", salt.ToString()));
    }

    private Literal.Map Sign(Literal.Map payload, DagVersion at) =>
        BoundSignature.Sign(payload, own.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(at));

    private static Literal.Map ContentOf(byte[] text, ContentHash epoch, byte[] seed, ContentHash objectId, string author, ContentHash salt) =>
        Literal.Map.Of(("epoch", epoch.ToString()), ("text", ContentCipher.Encrypt(text, seed, objectId, author, salt)));
}
